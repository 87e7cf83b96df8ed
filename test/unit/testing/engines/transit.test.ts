import { describe, expect, it } from 'vitest';
import type { FakeVault } from '../../../../src/testing/index.ts';
import type { FakeFlavor } from '../../../../src/testing/wire/flavor.ts';
import { UnsupportedByFake } from '../../../../src/testing/wire/unsupported.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';
import { TestServer } from './test-server.ts';

const hello = Buffer.from('hello').toString('base64');
const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

function withTransit(flavor: FakeFlavor = 'openbao-2.7', seed = 7): FakeVault {
  const vault = createFakeVault({ flavor, seed, rootToken: 'root' });
  vault.seed({ mounts: { transit: { type: 'transit' } } });
  return vault;
}

async function data(vault: FakeVault, what: string, body?: unknown): Promise<Record<string, unknown>> {
  const response = await send(vault, what, body);
  expect(response.body.errors).toBeUndefined();
  return { ...response.body.data };
}

describe('a transit key', () => {
  it("rotates once for each auto_rotate_period that has passed on the fake's clock", async () => {
    const vault = withTransit();
    await data(vault, 'POST transit/keys/k', { auto_rotate_period: '2h' });
    vault.clock.advance('1h59m');
    expect(await data(vault, 'GET transit/keys/k')).toMatchObject({ latest_version: 1 });
    vault.clock.advance('2m');
    expect(await data(vault, 'GET transit/keys/k')).toMatchObject({ latest_version: 2 });
    vault.clock.advance('6h');
    expect(await data(vault, 'POST transit/encrypt/k', { plaintext: hello })).toMatchObject({
      key_version: 5,
    });
    const { keys } = await data(vault, 'GET transit/keys/k');
    const times = Object.values(keys as Record<string, number>);
    expect(times.map(time => time - (times[0] ?? 0))).toEqual([0, 7200, 14400, 21600, 28800]);
  });

  it('does not rotate automatically after a soft delete', async () => {
    const vault = withTransit();
    await data(vault, 'POST transit/keys/k', { auto_rotate_period: '1h' });
    await data(vault, 'DELETE transit/keys/k/soft-delete');
    vault.clock.advance('5h');
    expect(await data(vault, 'GET transit/keys/k')).toMatchObject({ latest_version: 1, soft_deleted: true });
  });

  it('is restored when the fake is reset to a checkpoint', async () => {
    const vault = withTransit();
    const { ciphertext } = await data(vault, 'POST transit/encrypt/k', { plaintext: hello });
    const mark = vault.mark();
    await data(vault, 'POST transit/keys/k/rotate');
    await data(vault, 'POST transit/keys/k/config', { min_decryption_version: 2 });
    expect((await send(vault, 'POST transit/decrypt/k', { ciphertext })).status).toBe(400);
    vault.reset(mark);
    expect(await data(vault, 'GET transit/keys/k')).toMatchObject({ latest_version: 1 });
    expect(await data(vault, 'POST transit/decrypt/k', { ciphertext })).toEqual({ plaintext: hello });
  });

  it('produces the same output for the same seed, and other output for another', async () => {
    const outputsOf = async (seed: number) => {
      const vault = withTransit('vault-1.21', seed);
      vault.clock.freeze();
      const texts: unknown[] = [];
      for (const type of ['aes256-gcm96', 'ed25519', 'ecdsa-p384', 'rsa-2048']) {
        const { keys } = await data(vault, `POST transit/keys/${type}`, { type, exportable: true });
        if (type !== 'aes256-gcm96') {
          const [version] = Object.values(keys as Record<string, { readonly public_key: string }>);
          texts.push(version?.public_key);
          texts.push((await data(vault, `POST transit/sign/${type}`, { input: hello }))['signature']);
        }
        if (type === 'aes256-gcm96' || type === 'rsa-2048') {
          const sealed = await data(vault, `POST transit/encrypt/${type}`, { plaintext: hello });
          texts.push(sealed['ciphertext']);
        }
      }
      return texts;
    };
    const first = await outputsOf(11);
    expect(await outputsOf(11)).toEqual(first);
    const other = await outputsOf(12);
    expect(other.filter(text => first.includes(text))).toEqual([]);
  });

  it('of type ECDSA creates a different signature each time, as on the server', async () => {
    const vault = withTransit();
    await data(vault, 'POST transit/keys/k', { type: 'ecdsa-p256' });
    const one = await data(vault, 'POST transit/sign/k', { input: hello });
    const two = await data(vault, 'POST transit/sign/k', { input: hello });
    expect(one['signature']).not.toBe(two['signature']);
  });

  it('that was auto-created by a failed encrypt request loses its first version, on OpenBao 2.6 only', async () => {
    const versions = async (flavor: FakeFlavor) => {
      const vault = withTransit(flavor);
      expect((await send(vault, 'POST transit/encrypt/k', { plaintext: '!' })).status).toBe(400);
      const listed = (await send(vault, 'LIST transit/keys')).status;
      await data(vault, 'POST transit/keys/k/rotate');
      await data(vault, 'POST transit/keys/k/config', { min_decryption_version: 2 });
      const { keys } = await data(vault, 'POST transit/keys/k/config', { min_decryption_version: 1 });
      const ciphertext = `vault:v1:${Buffer.alloc(40).toString('base64')}`;
      const { status } = await send(vault, 'POST transit/decrypt/k', { ciphertext });
      return { listed, first: (keys as Record<string, number>)['1'] === 0, status };
    };
    expect(await versions('openbao-2.6')).toEqual({ listed: 404, first: true, status: 500 });
    expect(await versions('openbao-2.7')).toEqual({ listed: 200, first: false, status: 400 });
    expect(await versions('vault-1.21')).toEqual({ listed: 200, first: false, status: 400 });
  });

  it('does not appear in the response to its creation, or in a decrypt error', async () => {
    const vault = withTransit();
    const created = await data(vault, 'POST transit/keys/k', { exportable: true });
    const { keys } = await data(vault, 'GET transit/export/encryption-key/k');
    const secret = (keys as Record<string, string>)['1'] ?? '';
    expect(secret).toMatch(/^[\w+/]{43}=$/);
    expect(JSON.stringify(created)).not.toContain(secret);
    const { text } = await send(vault, 'POST transit/decrypt/k', {
      ciphertext: `vault:v1:${secret}${secret}`,
    });
    expect(text).not.toContain(secret);
  });
});

describe('a derived transit key', () => {
  it('with convergent_encryption gives the same ciphertext only for the same plaintext and context', async () => {
    const vault = withTransit();
    await data(vault, 'POST transit/keys/k', { derived: true, convergent_encryption: true });
    const seal = async (context: string, plaintext = hello) =>
      (await data(vault, 'POST transit/encrypt/k', { plaintext, context }))['ciphertext'];
    const first = await seal('YQ==');
    expect(await seal('YQ==')).toBe(first);
    expect(await seal('Yg==')).not.toBe(first);
    expect(await seal('YQ==', 'b3RoZXI=')).not.toBe(first);
  });
});

describe.each(flavors)('the transit engine as %s', flavor => {
  const half = { batch_input: [{ plaintext: hello }, { plaintext: '!' }], partial_failure_response_code: 99 };
  const unsupported = [
    { method: 'POST', path: 'transit/keys/k/csr', body: {} },
    { method: 'POST', path: 'transit/keys/k/set-certificate', body: {} },
    { method: 'POST', path: 'transit/encrypt/k', body: half },
    { method: 'POST', path: 'transit/restore', body: { backup: Buffer.from('{}').toString('base64') } },
  ];

  it.each(unsupported)(
    'throws UnsupportedByFake for $method $path, whose real response is not known',
    ({ method, path, body }) => {
      const server = new TestServer(flavor);
      const token = server.rootToken;
      server.request('POST', 'sys/mounts/transit', { token, body: { type: 'transit' } });
      server.request('POST', 'transit/keys/k', { token });
      let thrown: unknown;
      try {
        server.request(method, path, { token, body });
      } catch (error) {
        thrown = error;
      }
      expect(thrown).toBeInstanceOf(UnsupportedByFake);
    },
  );

  it('backs up a key so that another fake can restore it and decrypt with it', async () => {
    const [from, to] = [withTransit(flavor, 1), withTransit(flavor, 2)];
    await data(from, 'POST transit/keys/k', { exportable: true, allow_plaintext_backup: true });
    await data(from, 'POST transit/keys/k/rotate');
    const { ciphertext } = await data(from, 'POST transit/encrypt/k', { plaintext: hello, key_version: 1 });
    const { backup } = await data(from, 'GET transit/backup/k');
    expect((await send(to, 'POST transit/restore/other', { backup })).status).toBe(204);
    expect(await data(to, 'POST transit/decrypt/other', { ciphertext })).toEqual({ plaintext: hello });
    expect(await data(to, 'GET transit/keys/other')).toMatchObject({ name: 'other', latest_version: 2 });
  });
});
