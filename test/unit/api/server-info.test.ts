import { expect, test } from 'vitest';
import { serverInfo } from '../../../src/api/server-info.ts';
import { recordingClient } from './sent-calls.ts';

test.each([
  [{ version: '2.7.2' }, 'openbao', { namespaces: true, scan: true, pages: true, policyVersions: true }],
  [{ version: '2.1.0' }, 'openbao', { namespaces: false, scan: false, pages: true, policyVersions: false }],
  [{ version: '1.21.0', enterprise: false }, 'vault', { namespaces: false, scan: false, pages: false }],
  [{ version: '1.14.0+ent' }, 'vault', { namespaces: true }],
  [{ version: '2.0.1', enterprise: true }, 'vault', { namespaces: true, pages: false }],
])('serverInfo identifies the health response %o as %s', async (health, product, can) => {
  const info = await serverInfo(recordingClient(health).vault);
  expect(info).toMatchObject({ product, version: health.version, can });
});

test('serverInfo caches its result per client, but does not cache a failure', async () => {
  const good = recordingClient({ version: '2.7.2' });
  await Promise.all([serverInfo(good.vault), serverInfo(good.vault)]);
  await serverInfo(good.vault);
  expect(good.sent).toHaveLength(1);
  const bad = recordingClient(new Error('no route to host'));
  for (let turn = 0; turn < 2; turn++)
    await expect(serverInfo(bad.vault)).rejects.toThrow('no route to host');
  expect(bad.sent).toHaveLength(2);
});
