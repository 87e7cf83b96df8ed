import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { initCluster } from '../../src/lifecycle/bootstrap/init-cluster.ts';
import { checkPgpKey } from '../../src/seal/check-pgp-key.ts';
import { Gpg, skipWithoutGpg } from '../unit/testing/pgp/gpg.ts';
import vectors from '../unit/testing/pgp/vectors.json' with { type: 'json' };
import { failure, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type Subject, type SubjectNode, start } from './target.ts';

const { keys } = vectors;
const one = { secret_shares: 1, secret_threshold: 1 };
const onKeys = (): void => {};
const good = [
  keys.rsa2048,
  keys['rsa2048 that does everything itself'],
  keys['ed25519 with cv25519'],
  keys.nistp256,
  keys.nistp384,
  keys.nistp521,
  keys.brainpoolP256r1,
  keys['two encryption subkeys, the nistp256 one newer'],
  keys['a subkey that signs and one that encrypts'],
];

describe('an init with PGP keys', () => {
  it('accepts RSA, Curve25519, NIST and Brainpool keys, and encrypts each share to the encryption key of its holder', async () => {
    const subject = await start({ storage: 'inmem' });
    try {
      for (const { key } of good) checkPgpKey(key, 'key');
      const request = {
        secret_shares: good.length,
        secret_threshold: 2,
        pgp_keys: good.map(({ key }) => key),
      };
      const initResult = await initCluster({ id: 'node1', vault: subject.vault }, request, { onKeys });
      for (const [index, hex] of initResult.keys.entries()) {
        const message = Buffer.from(hex, 'hex');
        expect(initResult.keys_base64[index]).toBe(message.toString('base64'));
        const start = (message[1] as number) < 192 ? 3 : 4;
        expect(message.subarray(start, start + 8).toString('hex')).toBe(good[index]?.to);
      }
      expect(initResult.root_token).toMatch(fact('rootToken'));
    } finally {
      await subject.stop();
    }
  });

  const unusable = [
    'ed25519 that only signs',
    'expired',
    'revoked',
    'an encryption subkey that has expired',
    'an encryption subkey that is revoked',
  ] as const;
  it.each(unusable)('is not sent with a key that the server would reject: %s', async name => {
    const { key } = keys[name];
    const subject = await start({ storage: 'inmem' });
    try {
      const { vault } = subject;
      const request = { ...one, pgp_keys: [key] };
      const unsent = await failure(initCluster({ id: 'node1', vault }, request, { onKeys }));
      expect(unsent).toMatchObject({ code: 'INVALID_INPUT', where: 'pgp_keys[0]' });
      const rejection = await responseError('INVALID_REQUEST', vault.sys.init(request));
      expect(rejection.message).toMatch(
        /error setting up encryption for PGP message: .*no valid encryption keys/,
      );
      expect(await vault.sys.initialized()).toBe(false);
    } finally {
      await subject.stop();
    }
  });

  it('fails midway on the server for a signing-only key, and a later initCluster throws INIT_HALF_DONE', async () => {
    const subject = await start();
    try {
      const node = { id: 'node1', vault: subject.vault };
      const request = { ...one, pgp_keys: [keys['ed25519 that only signs'].key] };
      // This is why the client checks keys: the server accepts this one, fails midway, and can no longer be
      // initialized.
      const rejection = await responseError('INVALID_REQUEST', subject.vault.sys.init(request));
      expect(rejection.message).toContain('setting up encryption');
      expect((await subject.vault.sys.sealStatus()).initialized).toBe(false);
      const error = await failure(initCluster(node, one, { onKeys }));
      expect(error.code).toBe('INIT_HALF_DONE');
      expect(error.message).toMatch(
        /move its data directory aside, start it with an empty one, and run this again/,
      );

      await (subject.nodes[0] as SubjectNode).wipe();
      const status = () => subject.vault.sys.sealStatus();
      await subject.eventually('it is back', async () => !(await status()).initialized);
      expect((await initCluster(node, one, { onKeys })).keys).toHaveLength(1);
    } finally {
      await subject.stop();
    }
  });
});

describe('the holder of a PGP key', () => {
  skipWithoutGpg();
  let gpg: Gpg;
  let subject: Subject;
  beforeAll(async () => {
    gpg = new Gpg();
    subject = await start({ storage: 'inmem' });
  });
  afterAll(async () => {
    await gpg.stop();
    await subject.stop();
  });

  it('unseals with the gpg-decrypted share, and authenticates with the gpg-decrypted root token', async () => {
    const { publicKey } = await gpg.makeKey('holder@example.org', 'ed25519', { algorithm: 'cv25519' });
    const request = { ...one, pgp_keys: [publicKey], root_token_pgp_key: publicKey };
    const initResult = await initCluster({ id: 'node1', vault: subject.vault }, request, { onKeys });
    const key = await gpg.decrypt(Buffer.from(initResult.keys[0] ?? '', 'hex'));
    expect(key).toMatch(/^[0-9a-f]{64}$/);
    expect(await subject.vault.sys.unseal({ key })).toMatchObject({ sealed: false });
    const token = await gpg.decrypt(Buffer.from(initResult.root_token, 'base64'));
    const root = subject.vault.withToken(token);
    await subject.eventually('it is active', async () => (await root.sys.health()).state === 'active');
    expect((await root.auth.token.lookupSelf()).policies).toEqual(['root']);
  });
});
