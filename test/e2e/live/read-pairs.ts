import type { VaultClient } from '../../../src/client.ts';
import { isVaultError } from '../../../src/core/errors.ts';

/** Two steps, of which the second depends on what the first wrote. Rejects if the second step sees stale data. */
export type Pair = (vault: VaultClient, name: string) => Promise<void>;

function same(what: string, seen: unknown, wanted: unknown): void {
  if (seen !== wanted) throw new Error(`${what}: ${String(seen)} instead of ${String(wanted)}`);
}

/** Needs a KV 2 engine at `secret`, a KV 1 engine at `plain` and AppRole at `approle`. */
export const pairs: Readonly<Record<string, Pair>> = {
  'write a new secret, read it': async (vault, name) => {
    await vault.kv('secret').write(name, { name });
    same('read', (await vault.kv('secret').read(name)).data?.['name'], name);
  },
  'change a secret, read it': async (vault, name) => {
    await vault.kv1('plain').write('changing', { name });
    await vault.kv1('plain').write(name, { n: 1 });
    await vault.kv1('plain').write(name, { n: 2 });
    same('read', (await vault.kv1('plain').read(name))['n'], 2);
  },
  'read a secret, write it with its version': async (vault, name) => {
    const kv = vault.kv('secret');
    await kv.write(name, { n: 0 });
    const { metadata } = await kv.read(name);
    await kv.write(name, { n: 1 }, { cas: metadata.version });
  },
  'write a secret, write it with the returned version': async (vault, name) => {
    const { version } = await vault.kv('secret').write(name, { n: 0 });
    await vault.kv('secret').write(name, { n: 1 }, { cas: version });
  },
  'write a secret, patch it': async (vault, name) => {
    await vault.kv('secret').write(name, { n: 0 });
    await vault.kv('secret').patch(name, { more: 1 });
  },
  'delete a secret, list it': async (vault, name) => {
    await vault.kv1('plain').write(`${name}/a`, { n: 0 });
    await vault.kv1('plain').write(`${name}/b`, { n: 0 });
    await vault.kv1('plain').delete(`${name}/a`);
    same('list', (await vault.kv1('plain').list(name)).join(), 'b');
  },
  'write a role, create a secret_id, log in, destroy it': async (vault, name) => {
    const approle = vault.auth.approle();
    await approle.writeRole(name, { token_policies: ['default'], token_ttl: '5m' });
    const role_id = await approle.readRoleId(name);
    const { secret_id } = await approle.createSecretId(name);
    await approle.login({ role_id, secret_id });
    await approle.destroySecretId(name, secret_id);
    const found = await approle.lookupSecretId(name, secret_id).catch((error: unknown) => {
      if (isVaultError(error, 'NOT_FOUND')) return undefined;
      throw error;
    });
    same('lookup', found, undefined);
  },
  'write a policy, create a token, read what it allows': async (vault, name) => {
    await vault.kv1('plain').write(name, { n: 1 });
    await vault.sys.policies.write(name, `path "plain/${name}" { capabilities = ["read"] }`);
    const { client_token } = await vault.auth.token.create({ policies: [name], ttl: '5m' });
    same('read', (await vault.withToken(client_token).kv1('plain').read(name))['n'], 1);
  },
  'enable an engine, write there': async (vault, name) => {
    await vault.sys.mounts.enable(name, { type: 'kv' });
    await vault.kv1(name).write('app', { n: 1 });
    same('read', (await vault.kv1(name).read('app'))['n'], 1);
    await vault.sys.mounts.disable(name);
  },
};

/** Runs a pair `times` times, `atOnce` of them concurrently. Returns the error messages. */
export async function runPairs(
  pair: Pair,
  vault: VaultClient,
  {
    times,
    atOnce = 1,
    prefix,
  }: { readonly times: number; readonly atOnce?: number; readonly prefix: string },
): Promise<readonly string[]> {
  const wrong: string[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let at = next++; at < times; at = next++) {
      await pair(vault, `${prefix}-${at}`).catch((error: Error) => wrong.push(error.message));
    }
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  return wrong;
}
