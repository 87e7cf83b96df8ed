import { expect, it } from 'vitest';
import { followFake } from '../../../../src/testing/launcher/log-events.ts';
import { ServerLog } from '../../../../src/testing/launcher/log-line.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

it('a fake run by the vault-fake CLI writes audit lines to stdout, and keeps no request log or audit log in memory', async () => {
  const vault = createFakeVault({ flavor: 'vault-1.21', rootToken: 'root' });
  let written = '';
  const out = (text: string): void => {
    written += text;
  };
  const signal = () => new Promise<never>(() => {});
  followFake(vault, new ServerLog(out, 'error', false), {
    env: {},
    input: async () => '',
    out,
    err: out,
    signal,
  });
  await send(vault, 'POST sys/audit/file', { type: 'file', options: { file_path: 'stdout' } });
  await send(vault, 'GET sys/mounts');
  expect(written.match(/"path":"sys\/mounts"/g)).toHaveLength(2);
  expect(vault.requests.all()).toEqual([]);
  expect(vault.audit.lines()).toEqual([]);
});
