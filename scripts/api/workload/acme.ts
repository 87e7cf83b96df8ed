import { createHash, generateKeyPairSync, sign, X509Certificate } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { fromPem } from '../../../src/testing/x509/pem.ts';
import { publicJwk } from '../../../test/support/public-jwk.ts';
import type { Fields, Recorder } from '../recorder.ts';

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const digest = (text: string): string => createHash('sha256').update(text).digest('base64url');
const idOf = (url: unknown): string => String(url).replace(/.*\//, '');

/** An account and a certificate from each of the four ACME directories. A name server on loopback proves the domain. */
export async function exerciseAcme(recorder: Recorder): Promise<void> {
  let proof = '';
  const dns = createSocket('udp4', (query, from) => {
    const head = Buffer.of(...query.subarray(0, 2), 0x85, 0x80, 0, 1, 0, 1, 0, 0, 0, 0);
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const txt = Buffer.of(0xc0, 12, 0, 16, 0, 1, 0, 0, 0, 0, 0, proof.length + 1, proof.length);
    dns.send([head, question, txt, Buffer.from(proof)], from.port, from.address);
  });
  await once(dns.bind(0, '127.0.0.1'), 'listening');
  const pki = recorder.at('pki');
  await recorder
    .at('sys')
    .write('mounts/{path}/tune', { path: 'pki', allowed_response_headers: ['Replay-Nonce', 'Location'] });
  await pki.write('config/acme', { enabled: true, dns_resolver: `127.0.0.1:${dns.address().port}` });
  for (const place of ['', 'roles/{role}/', 'issuer/{issuer_ref}/', 'issuer/{issuer_ref}/roles/{role}/'])
    await order(recorder, `${place}acme`, text => {
      proof = text;
    });
  dns.close();
  await pki.delete('eab/{key_id}', { key_id: (await pki.write('acme/new-eab'))['id'] });
  await pki.write('acme/new-eab');
  const keyid = (await pki.list('acme/mgmt/account/keyid'))['keys']?.[0];
  await pki.read('acme/mgmt/account/keyid/{keyid}', { keyid });
  await pki.write('acme/mgmt/account/keyid/{keyid}', { keyid, status: 'revoked' });
}

async function order(recorder: Recorder, directory: string, publish: (proof: string) => void): Promise<void> {
  const pki = recorder.at('pki');
  const { publicKey, privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const { crv, kty, x, y } = publicJwk(publicKey);
  const jwk = { crv, kty, x, y };
  const { path: base } = await pki.read('config/cluster');
  const names: Record<string, string> = { role: 'web', issuer_ref: 'root', challenge_type: 'dns-01' };
  let kid: string | null = null;
  const post = async (step: string, body?: Fields) => {
    const path = `${directory}/${step}`;
    await pki.read('acme/new-nonce');
    const url = `${base}/${path.replace(/\{(\w+)\}/g, (_, name) => names[name] ?? '')}`;
    const nonce = recorder.last.headers.get('replay-nonce');
    const header = encode({ alg: 'ES256', nonce, url, ...(kid ? { kid } : { jwk }) });
    const payload = body ? encode(body) : '';
    const signature = sign('sha256', Buffer.from(`${header}.${payload}`), { key, dsaEncoding: 'ieee-p1363' });
    return pki.write(path, {
      ...names,
      protected: header,
      payload,
      signature: signature.toString('base64url'),
    });
  };

  await pki.write(`${directory}/new-eab`, names);
  await post('new-account', {
    termsOfServiceAgreed: true,
    contact: directory === 'acme' ? [] : ['mailto:ada@a.example'],
  });
  kid = recorder.last.headers.get('location');
  names['kid'] = idOf(kid);
  await post('account/{kid}', { contact: ['mailto:bob@a.example'] });
  await post('account/{kid}', { contact: [] });
  names['auth_id'] = idOf(
    (await post('new-order', { identifiers: [{ type: 'dns', value: 'a.example' }] }))['authorizations'],
  );
  names['order_id'] = idOf(recorder.last.headers.get('location'));
  await post('orders');
  await post('order/{order_id}');
  const { challenges = [] } = (await post('authorization/{auth_id}')) as { challenges?: readonly Fields[] };
  publish(
    digest(`${challenges.find(({ type }) => type === 'dns-01')?.['token']}.${digest(JSON.stringify(jwk))}`),
  );
  await post('challenge/{auth_id}/{challenge_type}', {});
  for (
    let attempts = 0;
    attempts < 60 && (await post('authorization/{auth_id}'))['status'] === 'pending';
    attempts++
  )
    await setTimeout(250);
  const { csr = '' } = await pki.write('intermediate/generate/{exported}', {
    exported: 'internal',
    common_name: 'a.example',
    key_type: 'ec',
  });
  await post('order/{order_id}/finalize', { csr: fromPem(csr).toString('base64url') });
  if ((await post('order/{order_id}'))['status'] !== 'valid') return;
  await post('order/{order_id}/cert');
  await post('revoke-cert', {
    certificate: new X509Certificate(recorder.last.text).raw.toString('base64url'),
  });
}
