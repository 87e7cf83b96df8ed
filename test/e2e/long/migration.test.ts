import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { outputOf, type Place, prepare } from '../../package/examples/migration-pages.ts';
import { editedPrograms } from '../../package/examples/node-vault-edits.ts';
import { portedPrograms } from '../../package/examples/ported-programs.ts';
import { serverBinary } from '../../servers/flavors.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { installPeers, peers } from '../../support/other-clients.ts';

beforeAll(installPeers);

describeOnServers('migrating from another client', ({ id: flavor }) => {
  it('each program prints the same output before and after its migration', async () => {
    await using server = await startCluster({ flavor, storage: 'inmem' });
    const place = await prepare(server.first.address, (await initAndUnseal(server)).rootToken, server.folder);
    symlinkSync(peers, join(place.folder, 'node_modules'));
    symlinkSync(serverBinary(flavor), join(place.folder, 'vault'));
    for (const { from, before, after, prints } of portedPrograms) {
      expect.soft(await outputOf(after, place), `ported from ${from}`).toBe(prints);
      expect.soft(await outputOf(before, place), `with ${from}`).toBe(prints);
    }
  });

  it('the programs of node-vault’s README work after only the edits that the migration guide describes', async () => {
    await using empty = await startCluster({ flavor, storage: 'inmem' });
    await runEdited(0, { folder: empty.folder, env: { VAULT_ADDR: empty.first.address } });

    await using sealed = await startCluster({ flavor, storage: 'inmem' });
    const { keys } = await new VaultClient({ address: sealed.first.address }).sys.init({
      secret_shares: 3,
      secret_threshold: 3,
    });
    const env = Object.fromEntries(keys.map((key, at) => [`KEY_${at + 1}`, key]));
    for (const index of [1, 2])
      await runEdited(index, { folder: sealed.folder, env: { ...env, VAULT_ADDR: sealed.first.address } });

    await using server = await startCluster({ flavor, storage: 'inmem' });
    const { address } = server.first;
    const { rootToken: token } = await initAndUnseal(server);
    const vault = new VaultClient({ address, token });
    // The next program expects KV 1 at `secret/`, and the later ones expect KV 2.
    await vault.sys.mounts.enable('secret', { type: 'kv' });
    await runEdited(3, { folder: server.folder, env: { VAULT_ADDR: address, VAULT_TOKEN: token } });

    const place = await prepare(address, token, server.folder);
    await vault.kv('secret').write('hello', { value: 'world' });
    await vault.sys.mounts.enable('my-custom', { type: 'kv' });
    await vault.write('my-custom/endpoint/abc123', { found: true });
    writeFileSync(join(place.folder, 'jwt'), await trustedJwt(vault));
    for (let index = 4; index < editedPrograms.length; index++) await runEdited(index, place);
  });
});

function editedLines(index: number): string[] {
  const [usage = ''] =
    /^## Usage.*?^## /ms.exec(readFileSync(join(peers, 'node-vault/README.md'), 'utf8')) ?? [];
  const programs = [...usage.matchAll(/^```javascript\n(.*?)^```/gms)];
  expect(programs).toHaveLength(editedPrograms.length);
  const { edits } = editedPrograms[index]!;
  const before = programs[index]![1]!.split('\n').filter(line => !/^\s*(?:\/\/|$)/.test(line));
  return before.map(line => edits.reduce((text, [from, to]) => text.replace(from, to), line));
}

async function runEdited(index: number, place: Place): Promise<void> {
  const { name, probe = `''`, prints } = editedPrograms[index]!;
  const after = editedLines(index);
  const code = `
    import { VaultClient } from '@org/vault-lifecycle';
    import { fromEnv } from '@org/vault-lifecycle/node';
    const require = process.getBuiltinModule;
    const vault = new VaultClient(fromEnv());
    console.error = console.log;
    { ${after.join('\n').replace(/'\/var\/run\/.*?'/, `'jwt'`)}
    }
    process.once('beforeExit', async () => console.log(${probe}));`;
  expect.soft(await outputOf({ language: 'ts', code }, place), name).toMatch(prints);
}

/** The JWT method takes the same login request as the Kubernetes method, and needs no cluster. */
async function trustedJwt(vault: VaultClient): Promise<string> {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  await vault.sys.auth.enable('example-cluster', { type: 'jwt' });
  await vault.write('auth/example-cluster/config', {
    jwt_validation_pubkeys: [publicKey.export({ type: 'spki', format: 'pem' })],
  });
  await vault.write('auth/example-cluster/role/example-role', {
    role_type: 'jwt',
    user_claim: 'sub',
    bound_subject: 'pod',
  });
  const iat = Math.floor(Date.now() / 1000);
  const signed = [{ alg: 'RS256' }, { sub: 'pod', iat, exp: iat + 600 }]
    .map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
}
