import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import { certificate, type PkiRoleInput, pki } from '../../src/engines/pki/index.ts';
import { openSession } from '../../src/index.ts';
import { userpass } from '../../src/session/methods/index.ts';
import { mountPki, workshop } from '../certificates/tools.ts';
import { refusal } from './refusal.ts';
import { sharedNode, unique } from './shared.ts';

// RSA keys and other programs take seconds on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const request = { common_name: 'a.example.com' };
// Other tests move the clock of a fake.
const verify = 'openssl verify -no_check_time -x509_strict -CAfile ca';

async function setUp(role?: PkiRoleInput) {
  const node = await sharedNode();
  const mount = unique('pki');
  return { ...node, mount, engine: await mountPki(node.root, mount, role) };
}

async function logIn(mount: string) {
  const { root, vault } = await sharedNode();
  await root.write(`sys/policies/acl/${mount}`, {
    policy: `path "${mount}/issue/web" { capabilities = ["update"] }`,
  });
  await root.write(`sys/auth/${mount}`, { type: 'userpass' });
  const password = 'correct-horse';
  await root.write(`auth/${mount}/users/app`, { password, token_policies: [mount] });
  const session = await openSession(vault, userpass({ mount, username: 'app', password }));
  onTestFinished(() => session.close());
  return session;
}

it.each(['ec', 'rsa', 'ed25519'])(
  'pki issues a certificate with an %s key that openssl accepts until it is revoked',
  async key_type => {
    const { engine } = await setUp({ key_type });
    const issued = await engine.issue('web', {
      ...request,
      alt_names: ['b.example.com', 'c.example.com'],
      ip_sans: ['10.0.0.1', 'fd00::1'],
    });
    const parsed = new X509Certificate(issued.certificate);
    expect(parsed.checkPrivateKey(createPrivateKey(issued.private_key))).toBe(true);
    expect(Date.parse(parsed.validTo)).toBe(issued.expiration * 1000);
    const check = async () =>
      workshop().run(
        `${verify} -crl_check -CRLfile crl -purpose sslserver -verify_hostname c.example.com -verify_ip fd00::1 leaf`,
        { ca: await engine.readCa(), crl: await engine.readCrl(), leaf: issued.certificate },
      );
    expect(await check()).toContain('OK');
    const revoked = await engine.revoke({ serial_number: parsed.serialNumber });
    expect(await engine.revoke(issued)).toEqual(revoked);
    expect((await engine.readCertificate(issued.serial_number)).revocation_time).toBe(
      revoked?.revocation_time,
    );
    await expect(check()).rejects.toThrow('certificate revoked');
  },
);

it('pki signs a request of openssl with an intermediate authority', async () => {
  const { root, mount, engine } = await setUp();
  const below = unique('pki');
  await root.sys.mounts.enable(below, { type: 'pki' });
  const { data } = await root.write<{ csr: string }>(`${below}/intermediate/generate/internal`, {
    common_name: 'Issuing CA',
    key_type: 'ec',
  });
  const signed = await root.write<{ certificate: string }>(`${mount}/root/sign-intermediate`, {
    csr: data.csr,
    ttl: '5h',
  });
  await root.write(`${below}/intermediate/set-signed`, { certificate: signed.data.certificate });
  const issuing = pki(root, below);
  await issuing.writeRole('web', await engine.readRole('web'));
  const { run, read } = workshop();
  const csr = run(
    'openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -subj /CN=a.example.com',
  );
  const { certificate: leaf } = await issuing.sign('web', {
    csr: `\ufeff${read('key')}${csr}`.replaceAll('\n', '\r\n'),
  });
  expect(new X509Certificate(leaf).checkPrivateKey(createPrivateKey(read('key')))).toBe(true);
  expect(
    run(`${verify} -untrusted chain leaf`, {
      leaf,
      chain: await issuing.readCaChain(),
      ca: await engine.readCa(),
    }),
  ).toContain('OK');
});

it('pki revokes a certificate that is not stored by its PEM, and none that has expired', async () => {
  const { engine } = await setUp({ no_store: true });
  const issued = await engine.issue('web', request);
  await refusal('NOT_FOUND', engine.readCertificate(issued.serial_number));
  expect((await engine.revoke(issued))?.revocation_time).toBeGreaterThan(0);
  expect(await engine.listCertificates()).toContain(issued.serial_number);
  expect(await engine.revoke(await engine.issue('web', { ...request, ttl: 1 }))).toBeUndefined();
});

it('pki keeps a name that follows a comma and a blank', async () => {
  const { engine } = await setUp();
  const issued = await engine.issue('web', { ...request, alt_names: 'b.example.com, c.example.com' });
  expect(new X509Certificate(issued.certificate).subjectAltName).toContain('DNS:c.example.com');
});

it('pki replaces, lists and deletes roles', async () => {
  const { engine } = await setUp();
  await engine.writeRole('web', { ttl: '2h' });
  expect(await engine.readRole('web')).toMatchObject({ ttl: 7200, allowed_domains: [] });
  expect(await engine.listRoles()).toEqual(['web']);
  await engine.deleteRole('web');
  expect(await engine.listRoles()).toEqual([]);
  await refusal('NOT_FOUND', engine.readRole('web'));
});

it('certificate renews with a new key, and throws at once what the server refuses', async () => {
  const { mount, engine } = await setUp();
  const session = await logIn(mount);
  const tls = await certificate(session, { mount, role: 'web', request });
  const first = tls.current;
  expect((await tls.renew()).key.reveal() === first.key.reveal()).toBe(false);
  expect(workshop().run(`${verify} leaf`, { leaf: tls.current.cert, ca: first.ca })).toContain('OK');
  await refusal('PERMISSION_DENIED', certificate(session, { mount, role: 'other', request }));
  await refusal(
    'INVALID_REQUEST',
    certificate(session, { mount, role: 'web', request: { common_name: 'a.org' } }),
  );
  await session.close();
  expect((await engine.readCertificate(tls.current.serialNumber)).revocation_time).toBe(0);
});

it('certificate with a lease is replaced at a new login, and revoked only with the session', async () => {
  const { mount, engine, eventually } = await setUp({ generate_lease: true });
  const session = await logIn(mount);
  const tls = await certificate(session, { mount, role: 'web', request });
  const first = tls.current;
  const isRevoked = async () => (await engine.readCertificate(first.serialNumber)).revocation_time > 0;
  await session.login();
  await eventually('it is replaced', async () => tls.current !== first);
  expect(await isRevoked()).toBe(false);
  await session.close();
  await eventually('it is revoked', isRevoked);
});
