import { expect, it } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { wrappedSecretId } from '../../../src/session/methods/index.ts';
import { failureOf } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';

/** Returns how often a path is requested if its first response is lost. */
async function timesSent(path: string, read: (vault: VaultClient) => Promise<unknown>): Promise<number> {
  const fake = createFakeVault({ rootToken: 'root' });
  fake.faults.on({ path }).reset('after-commit').times(1);
  await failureOf(
    read(new VaultClient({ address: fake.url, transport: fake.transport, token: 'root', random: () => 0 })),
  );
  return fake.requests.match({ path }).length;
}

it.each([
  ['database/creds/app', 1],
  ['team/aws/sts/deploy', 1],
  ['gcp/roleset/app/key', 1],
  ['ad/rotate-root', 1],
  ['auth/sso/oidc/callback', 1],
  ['database/static-creds/app', 2],
  ['secret/data/creds/app', 2],
  ['sys/policies/acl/creds/app', 2],
])('a read of %s with a lost response is retried only if idempotent (attempts: %i)', async (path, times) => {
  expect(await timesSent(path, vault => vault.read(path))).toBe(times);
  expect(await timesSent(path, vault => vault.send({ route: `GET /${path}` }))).toBe(times);
});

it('api() does not retry a read of database credentials, but retries a KV read, whatever the mount or path is named', async () => {
  for (const mount of ['database', 'team/data']) {
    const read = (vault: VaultClient) =>
      api(vault, 'database', { mount }).read('creds/{name}', { name: 'app' });
    expect(await timesSent(`${mount}/creds/app`, read)).toBe(1);
  }
  const read = (vault: VaultClient) =>
    api(vault, 'kv1', { mount: 'old' }).read('{+path}', { path: 'creds/app' });
  expect(await timesSent('old/creds/app', read)).toBe(2);
});

it.each<[string, (vault: VaultClient, token: string) => Promise<unknown>]>([
  ['sys.wrapping.unwrap', (vault, token) => vault.sys.wrapping.unwrap(token)],
  ['write', (vault, token) => vault.write('sys/wrapping/unwrap', { token })],
  ['api()', (vault, token) => api(vault, 'sys').write('wrapping/unwrap', { token })],
  [
    'wrappedSecretId',
    async (vault, token) =>
      await wrappedSecretId({ wrappingToken: token, role: 'app' }).read({
        vault,
        signal: new AbortController().signal,
        refused: false,
      }),
  ],
])('%s does not retry an unwrap whose response was lost', async (_, unwrap) => {
  const sent = await timesSent('sys/wrapping/unwrap', async vault => {
    await vault.sys.auth.enable('approle', { type: 'approle' });
    const roles = vault.auth.approle();
    await roles.writeRole('app', {});
    await unwrap(vault, (await roles.createWrappedSecretId('app', {}, { ttl: '5m' })).token);
  });
  expect(sent).toBe(1);
});
