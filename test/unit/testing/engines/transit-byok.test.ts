import { constants, createDecipheriv, createPrivateKey, createPublicKey, privateDecrypt } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createFakeVault } from '../../../support/fakes.ts';
import { request } from '../sys/request.ts';

/** Decrypts the result of a byok-export with the private key of the destination. */
function unwrapped(text: string, privatePem: string, oaepHash: string): Buffer {
  const bytes = Buffer.from(text, 'base64');
  const padding = constants.RSA_PKCS1_OAEP_PADDING;
  const ephemeral = privateDecrypt({ key: privatePem, padding, oaepHash }, bytes.subarray(0, 256));
  const cipher = createDecipheriv('id-aes256-wrap-pad', ephemeral, Buffer.from('a65959a6', 'hex'));
  return Buffer.concat([cipher.update(bytes.subarray(256)), cipher.final()]);
}

describe.each(['openbao-2.7', 'openbao-2.6', 'vault-1.21'] as const)('transit byok-export on %s', flavor => {
  const setUp = async () => {
    const vault = createFakeVault({ flavor, seed: 3 });
    const send = (method: string, path: string, body?: unknown) =>
      request(vault.fetch, vault.keys.root, method, path, body);
    const exported = async (kind: string, name: string): Promise<string> => {
      const { data } = await send('GET', `transit/export/${kind}/${name}/1`);
      return (data['keys'] as Record<string, string>)['1'] as string;
    };
    const wrapped = async (name: string, query = ''): Promise<string> => {
      const { data } = await send('GET', `transit/byok-export/to/${name}/1${query}`);
      return (data['keys'] as Record<string, string>)['1'] as string;
    };
    await send('POST', 'sys/mounts/transit', { type: 'transit' });
    await send('POST', 'transit/keys/to', { type: 'rsa-2048', exportable: true });
    return { send, exported, wrapped, privatePem: await exported('encryption-key', 'to') };
  };

  it.each(['', 'sha1', 'SHA512'])('wraps a symmetric key with hash=%j (default: SHA-256)', async hash => {
    const { send, exported, wrapped, privatePem } = await setUp();
    await send('POST', 'transit/keys/a', { exportable: true });
    const text = await wrapped('a', hash === '' ? '' : `?hash=${hash}`);
    const key = unwrapped(text, privatePem, hash.toLowerCase() || 'sha256');
    expect(key.toString('base64')).toBe(await exported('encryption-key', 'a'));
  });

  it.each(['ed25519', 'ecdsa-p256', 'rsa-2048'])('wraps a key of type %s as PKCS #8', async type => {
    const { send, wrapped, privatePem } = await setUp();
    await send('POST', 'transit/keys/a', { type, exportable: true });
    const der = unwrapped(await wrapped('a'), privatePem, 'sha256');
    const key = createPublicKey(createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }));
    const shown = await send('GET', 'transit/keys/a');
    const { public_key: publicKey } =
      (shown.data['keys'] as Record<string, { public_key: string }>)['1'] ?? {};
    const mine =
      type === 'ed25519'
        ? Buffer.from(String(key.export({ format: 'jwk' }).x), 'base64url').toString('base64')
        : key.export({ type: 'spki', format: 'pem' });
    expect(String(mine).trim()).toBe(publicKey?.trim());
  });
});
