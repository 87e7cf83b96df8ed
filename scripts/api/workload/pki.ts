import { der, integer, objectId, sequence } from '../../../src/testing/x509/der.ts';
import type { Recorder } from '../recorder.ts';

/** A root, an intermediate below it, and certificates of both. */
export async function exercisePki(recorder: Recorder): Promise<void> {
  const { read, write, patch, list } = recorder.at('pki');
  const root = { exported: 'internal', common_name: 'root.example', key_type: 'ec', ttl: '8760h' };
  const { issuer_id } = await write('root/generate/{exported}', { ...root, issuer_name: 'root' });
  await write('issuers/generate/root/{exported}', { ...root, exported: 'internal', issuer_name: 'second' });
  await write('root/rotate/{exported}', { ...root, issuer_name: 'third' });
  await write('root/replace', { default: 'root' });
  const request = { exported: 'internal', common_name: 'between.example', key_type: 'ec' };
  await write('issuers/generate/intermediate/{exported}', request);
  const { csr } = await write('intermediate/generate/{exported}', request);
  const signed = await write('root/sign-intermediate', {
    csr,
    common_name: 'between.example',
    issuer_ref: 'root',
  });
  const { certificate } = signed;
  await write('issuer/{issuer_ref}/sign-intermediate', {
    issuer_ref: 'root',
    csr,
    common_name: 'between.example',
  });
  await write('intermediate/set-signed', { certificate });
  await write('intermediate/cross-sign', { common_name: 'between.example', key_ref: 'default' });
  await write('keys/generate/{exported}', { exported: 'internal', key_type: 'ec', key_name: 'spare' });
  await write('keys/generate/internal', { key_type: 'ec', key_name: 'spare' });
  await list('keys');
  await list('issuers');
  await read('issuer/{issuer_ref}', { issuer_ref: issuer_id });
  await patch('issuer/{issuer_ref}', { issuer_ref: 'second', issuer_name: 'second' });
  await read('key/{key_ref}', { key_ref: 'spare' });
  await write('config/cluster', { path: 'http://127.0.0.1:1/v1/pki', aia_path: 'http://127.0.0.1:1/v1/pki' });
  await write('config/acme', { enabled: true });
  await write('config/urls', { issuing_certificates: ['http://127.0.0.1:1/ca'] });

  const role = {
    name: 'web',
    allow_any_name: true,
    enforce_hostnames: false,
    key_type: 'ec',
    max_ttl: '24h',
  };
  await write('roles/{name}', role);
  await patch('roles/{name}', { name: 'web', max_ttl: '25h' });
  await read('roles/{name}', { name: 'web' });
  const leaf = { role: 'web', common_name: 'a.example' };
  const issued = await write('issue/{role}', leaf);
  const ofRoot = { issuer_ref: 'root', ...leaf };
  const { certificate: own, private_key } = await write('issuer/{issuer_ref}/issue/{role}', ofRoot);
  await write('sign/{role}', { ...leaf, csr });
  await write('issuer/{issuer_ref}/sign/{role}', { ...ofRoot, csr });
  await write('sign-verbatim/{role}', { role: 'web', csr });
  await write('sign-verbatim', { csr, ttl: '1h' });
  await write('issuer/{issuer_ref}/sign-verbatim', { issuer_ref: 'root', csr, ttl: '1h' });
  await write('issuer/{issuer_ref}/sign-verbatim/{role}', { issuer_ref: 'root', role: 'web', csr });
  await read('cert/{serial}', { serial: issued['serial_number'] });
  await list('certs');
  const hash = der(4, Buffer.alloc(20));
  const unknown = sequence(sequence(objectId('2b0e03021a')), hash, hash, integer(1));
  await read('ocsp/{req}', { req: sequence(sequence(sequence(sequence(unknown)))).toString('base64') });
  await write('revoke', { serial_number: issued['serial_number'] });
  await write('revoke-with-key', { certificate: own, private_key });
  for (const path of ['certs/revoked', 'certs/detailed', 'certs/revocation-queue', 'certs/unified-revoked'])
    await list(path);
  await write('tidy', { tidy_cert_store: true, safety_buffer: '1s' });
  await read('tidy-status');
  await write('tidy-cancel');
  for (const path of ['acme/eab', 'acme/new-eab']) await write(path);
  await write('issuers/import/bundle', { pem_bundle: certificate });
  await write('issuers/import/cert', { pem_bundle: certificate });
  await write('config/ca', { pem_bundle: certificate });
  await write('keys/import', { pem_bundle: private_key, key_name: 'brought' });
  await write('config/auto-tidy', { enabled: false });
  await write('config/crl', { expiry: '72h' });
  await write('config/issuers', { default: 'root' });
  await write('config/keys', { default: 'spare' });
  await write('key/{key_ref}', { key_ref: 'spare', key_name: 'spare' });
  await write('issuer/{issuer_ref}', { issuer_ref: 'second', issuer_name: 'second', usage: 'read-only' });
  await write('issuer/{issuer_ref}/sign-self-issued', { issuer_ref: 'root', certificate });
  await write('root/sign-self-issued', { certificate });
  const success = "{'subject': {'common_name': 'a.example'}}";
  await write('cel/roles/{name}', { name: 'program', cel_program: { expression: success } });
  await patch('cel/roles/{name}', { name: 'program', cel_program: { expression: success } });
  const { crl } = await read('issuer/{issuer_ref}/crl', { issuer_ref: 'root' });
  await write('issuer/{issuer_ref}/resign-crls', { issuer_ref: 'root', crl_number: 9, crls: [crl] });
  await write('issuer/{issuer_ref}/sign-revocation-list', { issuer_ref: 'root', crl_number: 9 });
  await write('issuer/{issuer_ref}/revoke', { issuer_ref: 'third' });
}
