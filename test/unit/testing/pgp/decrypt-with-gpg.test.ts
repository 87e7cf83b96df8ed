// @module-tag heavy

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { seededRandom } from '../../../../src/testing/controls/seeded-random.ts';
import { createFakeVault, type FakeFlavor, type FakeVault } from '../../../../src/testing/index.ts';
import { encryptToPgpKeys } from '../../../../src/testing/pgp/pgp-keys.ts';
import { type Reply, request } from '../sys/request.ts';
import { Gpg, skipWithoutGpg } from './gpg.ts';

const timeout = 300_000;
const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];
type GeneratedKey = Awaited<ReturnType<Gpg['makeKey']>>;

skipWithoutGpg();

let gpg: Gpg;
const keys: Record<string, GeneratedKey> = {};

beforeAll(async () => {
  gpg = new Gpg();
  // Without gpg no keys are created, and each test reports that it is skipped.
  const make = async (
    name: string,
    ...rest: Parameters<Gpg['makeKey']> extends [string, ...infer R] ? R : never
  ) => {
    keys[name] = await gpg.makeKey(`${name.replace(/\W+/g, '-')}@example.org`, ...rest);
  };
  try {
    await make('rsa2048', 'rsa2048', { algorithm: 'rsa2048' });
    await make('rsa4096', 'rsa4096', { algorithm: 'rsa4096' });
    await make('cv25519', 'ed25519', { algorithm: 'cv25519' });
    await make('nistp256', 'nistp256', { algorithm: 'nistp256' });
    await make('nistp521', 'nistp521', { algorithm: 'nistp521' });
    await make(
      'several',
      'ed25519',
      { algorithm: 'cv25519', madeAt: '20240601T000000' },
      { algorithm: 'nistp384' },
    );
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}, timeout);
afterAll(async () => await gpg.stop());

function keyOf(name: string): GeneratedKey {
  const created = keys[name];
  if (created === undefined) throw new Error(`no key ${name} was created`);
  return created;
}

async function decrypted(hexOrBase64: unknown, form: 'hex' | 'base64'): Promise<string> {
  return await gpg.decrypt(Buffer.from(hexOrBase64 as string, form));
}

describe('gpg', () => {
  it.each(['rsa2048', 'rsa4096', 'cv25519', 'nistp256', 'nistp521', 'several'])(
    "decrypts the fake's messages for a key of type %s",
    { timeout },
    async name => {
      const random = seededRandom(name);
      for (const text of ['', 'a', 'ab'.repeat(33)]) {
        const by = { random, nowMs: Date.parse('2025-01-01T00:00:00Z') };
        const [message] = encryptToPgpKeys([text], [keyOf(name).publicKey], by);
        expect(await gpg.decrypt(message as Uint8Array)).toBe(text);
      }
    },
  );

  it('shows that the fake encrypts to the newest subkey, with the packet layout of a real server', {
    timeout,
  }, async () => {
    const { publicKey, subkeyIds } = keyOf('several');
    const by = { random: seededRandom(1), nowMs: Date.parse('2025-01-01T00:00:00Z') };
    const [message] = encryptToPgpKeys(['ab'.repeat(32)], [publicKey], by);
    const listed = await gpg.packets(message as Uint8Array);
    expect(listed).toContain(`:pubkey enc packet: version 3, algo 18, keyid ${subkeyIds[0]?.toUpperCase()}`);
    expect(listed).toMatch(/:encrypted data packet:\n\tlength: 113\n\tmdc_method: 2\n/);
    expect(listed).toMatch(
      /:literal data packet:\n\tmode u \(75\), created 0, name="",\n\traw data: 64 bytes/,
    );
    expect(listed).not.toContain('compressed');
  });
});

describe.each(flavors)('the holder of a PGP key, on %s', flavor => {
  const isVault = flavor === 'vault-1.21';
  const status = (response: Reply): Record<string, unknown> => (isVault ? response.body : response.data);

  async function initialized(): Promise<{ vault: FakeVault; shares: string[]; root: string }> {
    const vault = createFakeVault({ flavor, storage: 'inmem', state: 'uninitialized' });
    const holders = ['rsa2048', 'cv25519', 'nistp256'];
    const created = await request(vault.fetch, '', 'PUT', 'sys/init', {
      secret_shares: 3,
      secret_threshold: 2,
      pgp_keys: holders.map(name => keyOf(name).publicKey),
      root_token_pgp_key: keyOf('cv25519').publicKey,
    });
    const shares = await Promise.all((created.body['keys'] as string[]).map(key => decrypted(key, 'hex')));
    return { vault, shares, root: await decrypted(created.body['root_token'], 'base64') };
  }

  async function unseal(vault: FakeVault, shares: readonly string[]): Promise<Reply> {
    let last: Reply | undefined;
    for (const key of shares) last = await request(vault.fetch, '', 'PUT', 'sys/unseal', { key });
    vault.clock.advance('1s');
    return last as Reply;
  }

  it('can decrypt the shares and the root token from init, and both work', { timeout }, async () => {
    const { vault, shares, root } = await initialized();
    expect(shares.every(share => /^[0-9a-f]{66}$/.test(share))).toBe(true);
    expect((await unseal(vault, shares.slice(1))).body).toMatchObject({ sealed: false });
    const self = await request(vault.fetch, root, 'GET', 'auth/token/lookup-self');
    expect(self.data['policies']).toEqual(['root']);
  });

  it("can unseal with the shares from a rekey, which are in both the rekey's response and its backup", {
    timeout,
  }, async () => {
    const { vault, shares, root } = await initialized();
    await unseal(vault, shares.slice(0, 2));
    const base = isVault ? 'sys/rekey' : 'sys/rotate/root';
    const holders = ['nistp256', 'rsa4096'].map(keyOf);
    const begun = await request(vault.fetch, root, 'POST', `${base}/init`, {
      secret_shares: 2,
      secret_threshold: 2,
      pgp_keys: holders.map(({ publicKey }) => publicKey),
      backup: true,
    });
    const fingerprints = holders.map(({ fingerprint }) => fingerprint);
    expect(status(begun)).toMatchObject({ pgp_fingerprints: fingerprints, backup: true });
    const { nonce } = status(begun);
    await request(vault.fetch, root, 'POST', `${base}/update`, { key: shares[0], nonce });
    const done = status(
      await request(vault.fetch, root, 'POST', `${base}/update`, { key: shares[2], nonce }),
    );
    expect(done).toMatchObject({ complete: true, pgp_fingerprints: fingerprints, backup: true });
    const kept = await request(
      vault.fetch,
      root,
      'GET',
      isVault ? 'sys/rekey/backup' : 'sys/rotate/root/backup',
    );
    const given = done['keys_base64'] as string[];
    expect(kept.data).toEqual({
      nonce,
      keys: Object.fromEntries(
        fingerprints.map((name, index) => [name, [(done['keys'] as string[])[index]]]),
      ),
      keys_base64: Object.fromEntries(fingerprints.map((name, index) => [name, [given[index]]])),
    });
    vault.restart();
    const renewed = await Promise.all(given.map(message => decrypted(message, 'base64')));
    expect((await unseal(vault, renewed)).body).toMatchObject({ sealed: false, t: 2, n: 2 });
  });

  it('decrypts a working root token from generate-root with pgp_key', { timeout }, async () => {
    const { vault, shares, root } = await initialized();
    await unseal(vault, shares.slice(0, 2));
    const at = isVault ? 'sys/generate-root' : 'sys/generate-root-token';
    const { publicKey: pgp_key, fingerprint: pgp_fingerprint } = keyOf('several');
    const begun = status(await request(vault.fetch, root, 'POST', `${at}/attempt`, { pgp_key }));
    expect(begun).toMatchObject({ started: true, otp: '', pgp_fingerprint });
    const { nonce } = begun;
    await request(vault.fetch, root, 'POST', `${at}/update`, { key: shares[1], nonce });
    const done = status(await request(vault.fetch, root, 'POST', `${at}/update`, { key: shares[2], nonce }));
    expect(done).toMatchObject({ complete: true, pgp_fingerprint });
    const token = await decrypted(done['encoded_token'], 'base64');
    expect(token).not.toBe(root);
    const self = await request(vault.fetch, token, 'GET', 'auth/token/lookup-self');
    expect(self.data['policies']).toEqual(['root']);
  });
});
