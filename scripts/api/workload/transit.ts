import {
  constants,
  createCipheriv,
  createPublicKey,
  generateKeyPairSync,
  publicEncrypt,
  randomBytes,
} from 'node:crypto';
import type { Recorder } from '../recorder.ts';

/** Keys of several types, and all that is done with them. */
export async function exerciseTransit(recorder: Recorder): Promise<void> {
  const { read, write } = recorder.at('transit');
  const input = Buffer.from('demo').toString('base64');
  const open = { exportable: true, allow_plaintext_backup: true };
  await write('keys/{name}', { name: 'aes', ...open });
  await write('keys/{name}', { name: 'signing', type: 'ed25519', ...open });
  await write('keys/{name}', { name: 'rsa', type: 'rsa-2048', ...open });
  await write('keys/{name}', { name: 'curve', type: 'ecdsa-p256', ...open });
  await write('keys/{name}', { name: 'derived', derived: true });
  for (const name of ['aes', 'signing', 'rsa', 'derived']) await read('keys/{name}', { name });

  const { ciphertext } = await write('encrypt/{name}', { name: 'aes', plaintext: input });
  const batch = [{ plaintext: input, reference: 'a' }, { plaintext: 'not base64!' }];
  await write('encrypt/{name}', { name: 'aes', batch_input: batch, partial_failure_response_code: 200 });
  await write('decrypt/{name}', { name: 'aes', ciphertext });
  await write('decrypt/{name}', {
    name: 'aes',
    batch_input: [{ ciphertext }, { ciphertext: 'vault:v1:AAAA' }],
    partial_failure_response_code: 200,
  });
  await write('rewrap/{name}', { name: 'aes', ciphertext });
  await write('rewrap/{name}', { name: 'aes', batch_input: [{ ciphertext }] });
  for (const plaintext of ['plaintext', 'wrapped'])
    await write('datakey/{plaintext}/{name}', { plaintext, name: 'aes' });

  const { signature } = await write('sign/{name}', { name: 'signing', input });
  await write('sign/{name}', { name: 'signing', batch_input: [{ input }] });
  await write('sign/{name}/{urlalgorithm}', { name: 'rsa', urlalgorithm: 'sha2-256', input });
  await write('verify/{name}', { name: 'signing', input, signature });
  await write('verify/{name}', { name: 'signing', batch_input: [{ input, signature }] });
  const { signature: byRsa } = await write('sign/{name}', { name: 'rsa', input });
  await write('verify/{name}/{urlalgorithm}', {
    name: 'rsa',
    urlalgorithm: 'sha2-256',
    input,
    signature: byRsa,
  });
  await write('hmac/{name}', { name: 'aes', input });
  await write('hmac/{name}', { name: 'aes', batch_input: [{ input }] });
  await write('hmac/{name}/{urlalgorithm}', { name: 'aes', urlalgorithm: 'sha2-512', input });
  await write('hash', { input });
  await write('hash/{urlalgorithm}', { urlalgorithm: 'sha2-512', input });
  await write('random', { bytes: 8 });
  await write('random/{urlbytes}', { urlbytes: '8' });
  await write('random/{source}', { source: 'all' });
  await write('random/{source}/{urlbytes}', { source: 'all', urlbytes: '8' });

  await write('derive-key/{name}', {
    name: 'agreed',
    base_key_name: 'curve',
    peer_public_key: pemOfCurve(),
    derived_key_type: 'aes256-gcm96',
  });
  const { csr } = await write('keys/{name}/csr', { name: 'rsa' });
  const pki = recorder.at('pki');
  // The leaf certificate must declare that it is not a CA.
  await pki.write('roles/{name}', {
    name: 'leaf',
    allow_any_name: true,
    basic_constraints_valid_for_non_ca: true,
  });
  const { certificate } = await pki.write('sign/{role}', {
    role: 'leaf',
    common_name: 'a.example',
    csr,
    ttl: '1h',
  });
  await write('keys/{name}/set-certificate', { name: 'rsa', certificate_chain: certificate });
  await write('keys/{name}/rotate', { name: 'aes' });
  await write('keys/{name}/config', {
    name: 'aes',
    min_decryption_version: 2,
    min_encryption_version: 2,
    deletion_allowed: true,
  });
  await write('keys/{name}/trim', { name: 'aes', min_available_version: 2 });
  for (const name of ['signing', 'rsa', 'curve', 'derived'])
    await write('keys/{name}/config', { name, deletion_allowed: true });
  await write('cache-config', { size: 100 });
  await write('config/keys', { disable_upsert: false });

  const { public_key: wrapping } = await read('wrapping_key');
  if (wrapping !== undefined) {
    await write('keys/{name}/import', {
      name: 'brought',
      type: 'aes256-gcm96',
      ciphertext: wrapKey(wrapping),
      exportable: true,
      allow_rotation: true,
    });
    await write('keys/{name}/import_version', { name: 'brought', ciphertext: wrapKey(wrapping) });
  }
  for (const type of ['encryption-key', 'hmac-key'])
    await read('export/{type}/{name}', { type, name: 'aes' });
  for (const type of ['signing-key', 'public-key'])
    await read('export/{type}/{name}', { type, name: 'signing' });
  await read('export/{type}/{name}/{version}', { type: 'encryption-key', name: 'aes', version: 'latest' });
  await read('byok-export/{destination}/{source}', { destination: 'rsa', source: 'aes' });
  await read('byok-export/{destination}/{source}/{version}', {
    destination: 'rsa',
    source: 'aes',
    version: 'latest',
  });
  const { backup } = await read('backup/{name}', { name: 'aes' });
  await write('restore', { backup, force: true });
  await write('restore/{name}', { backup, name: 'once-more' });
  await write('keys/{name}/soft-delete', { name: 'curve' });
}

function pemOfCurve(): string {
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return publicKey.export({ type: 'spki', format: 'pem' }).toString();
}

/** A new AES key as `import` takes it: wrapped with another one, which is encrypted for the server. */
function wrapKey(wrappingKey: string): string {
  const between = randomBytes(32);
  const cipher = createCipheriv('id-aes256-wrap-pad', between, Buffer.from('a65959a6', 'hex'));
  const wrapped = Buffer.concat([cipher.update(randomBytes(32)), cipher.final()]);
  const padding = constants.RSA_PKCS1_OAEP_PADDING;
  const sealed = publicEncrypt({ key: createPublicKey(wrappingKey), oaepHash: 'sha256', padding }, between);
  return Buffer.concat([sealed, wrapped]).toString('base64');
}
