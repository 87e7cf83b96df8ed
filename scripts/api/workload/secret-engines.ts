import { generateKeyPairSync } from 'node:crypto';
import { publicJwk } from '../../../test/support/public-jwk.ts';
import type { Recorder } from '../recorder.ts';

/** The two versions of KV, and the cubbyhole. */
export async function exerciseKv(recorder: Recorder): Promise<void> {
  for (const engine of ['kv1', 'cubbyhole']) {
    const { read, write, list } = recorder.at(engine);
    await write('{path}', { path: 'folder/one', 'a-value': 'x' });
    await read('{path}', { path: 'folder/one' });
    await list('{path}', { path: 'folder' });
    await list('');
  }
  const { read, write, patch, list, delete: remove } = recorder.at('kv2');
  const path = 'folder/one';
  await write('config', { max_versions: 5 });
  for (const value of ['x', 'y', 'z']) await write('data/{path}', { path, data: { 'a-value': value } });
  await patch('data/{path}', { path, data: { 'b-value': 'x' } });
  await read('data/{path}', { path });
  await read('metadata/{path}', { path });
  await write('metadata/{path}', { path, custom_metadata: { 'a-label': 'x' } });
  await patch('metadata/{path}', { path, custom_metadata: { 'b-label': 'x' } });
  await write('delete/{path}', { path, versions: [1] });
  await write('undelete/{path}', { path, versions: [1] });
  await write('destroy/{path}', { path, versions: [1] });
  for (const what of ['data', 'metadata', 'subkeys']) await read(`${what}/{path}`, { path });
  for (const what of ['metadata', 'detailed-metadata']) await list(`${what}/{path}`, { path: 'folder' });
  await remove('data/{path}', { path });
}

/** Signed keys, and one-time passwords for a host. */
export async function exerciseSsh(recorder: Recorder): Promise<void> {
  const { read, write, list } = recorder.at('ssh');
  await write('config/ca', { generate_signing_key: true });
  await write('issuers/import', { generate_signing_key: true });
  await write('issuers/import/{issuer_name}', { issuer_name: 'second', generate_signing_key: true });
  await list('issuers');
  await read('issuer/{issuer_ref}', { issuer_ref: 'second' });
  await write('issuer/{issuer_ref}', { issuer_ref: 'second', issuer_name: 'second' });
  await write('config/issuers', { default: 'second' });
  // A write that changes nothing returns no data.
  await write('config/issuers', { default: 'second' });
  const signer = { key_type: 'ca', allow_user_certificates: true, allowed_users: '*', default_user: 'ada' };
  await write('roles/{role}', { role: 'signer', ...signer, default_extensions: { 'permit-pty': '' } });
  await write('roles/{role}', {
    role: 'once',
    key_type: 'otp',
    default_user: 'ada',
    cidr_list: '127.0.0.0/8',
  });
  for (const role of ['signer', 'once']) await read('roles/{role}', { role });
  await write('issue/{role}', { role: 'signer' });
  await write('sign/{role}', { role: 'signer', public_key: publicKeyForSsh() });
  const { key } = await write('creds/{role}', { role: 'once', ip: '127.0.0.1' });
  await write('verify', { otp: key });
  await write('lookup', { ip: '127.0.0.1' });
  await write('config/zeroaddress', { roles: ['once'] });
  await list('roles');
}

/** A new RSA key in the form of `authorized_keys`. */
function publicKeyForSsh(): string {
  const { publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const { n = '', e = '' } = publicJwk(publicKey);
  const part = (bytes: Buffer): Buffer => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(bytes.length);
    return Buffer.concat([length, bytes]);
  };
  const modulus = Buffer.concat([Buffer.alloc(1), Buffer.from(n, 'base64url')]);
  const parts = [Buffer.from('ssh-rsa'), Buffer.from(e, 'base64url'), modulus];
  return `ssh-rsa ${Buffer.concat(parts.map(part)).toString('base64')}`;
}

/** TOTP codes that the server generates and validates. */
export async function exerciseTotp(recorder: Recorder): Promise<void> {
  const { read, write, list } = recorder.at('totp');
  await write('keys/{name}', { name: 'made', generate: true, issuer: 'demo', account_name: 'ada' });
  await write('keys/{name}', {
    name: 'hidden',
    generate: true,
    exported: false,
    issuer: 'demo',
    account_name: 'ada',
  });
  await read('keys/{name}', { name: 'made' });
  const { code } = await read('code/{name}', { name: 'made' });
  await write('code/{name}', { name: 'made', code });
  await list('keys');
}
