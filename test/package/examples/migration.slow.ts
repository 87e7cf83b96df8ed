import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { otherEncodings } from '../../support/encodings.ts';
import { errorsOf } from '../snippets.ts';
import { blockOf, outputOf, type Place, prepare, textOf } from './migration-pages.ts';
import { portedPrograms } from './ported-programs.ts';

const fake = createFakeVault({ rootToken: 'root' });
const folder = mkdtempSync(join(tmpdir(), 'migration-'));
let place: Place;

beforeAll(async () => {
  place = await prepare((await fake.listen()).url, 'root', folder);
});
afterAll(async () => {
  await fake[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

test.each(portedPrograms)(
  'the program ported from $from prints the expected output, and leaves no token',
  async ({ after, prints }) => {
    const tokens = fake.inspect.tokens().length;
    expect(await outputOf(after, place)).toBe(prints);
    expect(fake.inspect.tokens().length).toBe(tokens);
  },
);

test('the import script of migration.md stores a UTF-8 .env file in KV, and rejects other encodings', async () => {
  await using own = createFakeVault({ rootToken: 'root' });
  const address = (await own.listen()).url;
  const kv = new VaultClient({ address, token: 'root' }).kv('secret');
  const store = (file: Buffer) => {
    writeFileSync(join(folder, '.env'), file);
    return outputOf(blockOf('migration.md', 'Run this once'), {
      folder,
      env: { ...place.env, VAULT_ADDR: address },
    });
  };
  const text = ['JSON="{\\"id\\":1}"', '  # a comment', 'EMPTY= ', 'WORD=Grüße'].join('\r\n');
  for (const [, encode] of otherEncodings) await expect(store(encode(text))).rejects.toThrow(/utf-8/i);
  await expect(store(Buffer.from('KEY=ascii', 'utf16le'))).rejects.toThrow('save .env as UTF-8');
  expect(await kv.list()).toEqual([]);
  await store(Buffer.from(`\uFEFF${text}`));
  expect((await kv.get('orders/env')).data).toEqual({ JSON: '{\\"id\\":1}', EMPTY: '', WORD: 'Grüße' });
});

test('the calls in the comparison tables of the migration guides compile', () => {
  const given = `
    import { appRole, isVaultError, openSession, tokenMethod, VaultClient } from '@org/vault-lifecycle';
    import { cliToken, fromEnv, oidc, tokenFile } from '@org/vault-lifecycle/node';
    import { LeaseSet } from '@org/vault-lifecycle/secrets';
    declare const vault: VaultClient, session: import('@org/vault-lifecycle').Session, kv: ReturnType<VaultClient['kv']>;
    declare const [address, token, namespace, ca, path, roleId, secretId, key, type, name, rules, mount]: any;
    declare const [timeoutMs, data, request, version, versions, error, method, listener, id, role_id, secret_id, client_token]: any;`;
  const calls = ['migration.md', 'from-cli.md'].flatMap(page =>
    [...textOf(page).matchAll(/^\|[^|]*\|([^|]*)\|$/gm)]
      .flatMap(([, here = '']) => here.split('`').filter((code, at) => at % 2 === 1 && code.endsWith(')')))
      .map(code => ({ place: `${page}: ${code}`, code, given })),
  );
  expect(calls.length).toBeGreaterThanOrEqual(32);
  expect(errorsOf(calls)).toEqual([]);
});
