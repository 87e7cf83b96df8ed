// @module-tag heavy

import { beforeEach, expect, it, vi } from 'vitest';
import { isVaultError } from '../../src/core/errors.ts';
import { type SshCaRequest, ssh } from '../../src/engines/ssh/index.ts';
import { needsProgram } from '../support/needs-program.ts';
import { workshop } from '../unit/node/certificates/tools.ts';
import { failure, responseError } from './errors.ts';
import { sharedNode, unique } from './shared.ts';

// RSA keys and other programs take seconds on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

beforeEach(context => needsProgram(context, 'ssh-keygen'));

async function setUp(authority: SshCaRequest, keyType: string) {
  const { root } = await sharedNode();
  const mount = unique('ssh');
  await root.sys.mounts.enable(mount, { type: 'ssh' });
  const engine = ssh(root, mount);
  const { run, read } = workshop();
  run(`ssh-keygen -t ${keyType} -N "" -f id`);
  return {
    root,
    mount,
    engine,
    run,
    read,
    ca: await engine.generateCa(authority),
    public_key: read('id.pub'),
  };
}

it.each([
  ['ed25519', 0, 'ecdsa'],
  ['ec', 521, 'ed25519'],
  ['rsa', 2048, 'ed25519'],
] as const)(
  'ssh signs a user key with an %s CA, and ssh-keygen accepts the certificate',
  async (key_type, key_bits, keyType) => {
    const { engine, run, ca, public_key } = await setUp({ key_type, key_bits }, keyType);
    expect(await engine.readCa()).toBe(ca);
    await engine.writeRole('ops', {
      allow_user_certificates: true,
      allowed_users: 'ada,bob',
      default_extensions: { 'permit-pty': '' },
    });
    const signed = await engine.sign('ops', {
      public_key: `\ufeff${public_key.trim()}\r\n`,
      valid_principals: ['ada', 'bob'],
      critical_options: { 'force-command': 'uptime' },
    });
    // It checks the signature when it reads a certificate.
    const shown = run('ssh-keygen -L -f cert', { cert: signed.signed_key }).replaceAll(/\s+/g, ' ');
    expect(shown).toContain(
      'Principals: ada bob Critical Options: force-command uptime Extensions: permit-pty',
    );
    expect(shown).toContain(`Serial: ${BigInt(`0x${signed.serial_number}`)}`);
    for (const key of [ca, public_key])
      expect(shown).toContain(run('ssh-keygen -l -f key', { key }).split(' ')[1]);
    await responseError('INVALID_REQUEST', engine.sign('ops', { public_key, valid_principals: 'eve' }));
  },
);

it('ssh signs a host key, and throws INVALID_INPUT if a private key is passed as public_key', async () => {
  const { engine, run, read, public_key } = await setUp({ key_type: 'ed25519' }, 'ed25519');
  await engine.writeRole('hosts', {
    allow_host_certificates: true,
    allowed_domains: 'example.com',
    allow_subdomains: true,
    ttl: '1h',
  });
  const { signed_key } = await engine.sign('hosts', {
    public_key,
    cert_type: 'host',
    valid_principals: 'a.example.com',
  });
  expect(run('ssh-keygen -L -f cert', { cert: signed_key })).toContain('host certificate');
  expect((await failure(engine.sign('hosts', { public_key: read('id') }))).code).toBe('INVALID_INPUT');
  expect(await engine.readRole('hosts')).toMatchObject({ ttl: 3600 });
  expect(await engine.listRoles()).toEqual(['hosts']);
  await engine.deleteRole('hosts');
  expect(await engine.listRoles()).toEqual([]);
});

it('ssh.readRole returns every declared field for a role of one-time passwords', async () => {
  const { engine } = await setUp({ key_type: 'ed25519' }, 'ed25519');
  await expect(engine.writeRole('otp', { key_type: 'otp' })).rejects.toThrow('missing default user');
  await engine.writeRole('otp', { key_type: 'otp', default_user: 'ada' });
  expect(await engine.readRole('otp')).toMatchObject({
    key_type: 'otp',
    port: 22,
    default_user: 'ada',
    allow_user_certificates: false,
    allowed_domains: '',
    default_extensions: {},
    ttl: 0,
  });
});

it('an SSH role keeps its networks and port only if it is for one-time passwords', async () => {
  const { root } = await sharedNode();
  const mount = unique('ssh');
  await root.sys.mounts.enable(mount, { type: 'ssh' });
  const path = `${mount}/roles/app`;
  const hosts = { cidr_list: '10.0.0.0/8', exclude_cidr_list: '10.1.0.0/16', port: 2222 };
  const role = { key_type: 'otp', default_user: 'ada', allowed_users: 'bob', ...hosts };
  await root.write(path, role);
  expect((await root.read(path)).data).toEqual(role);
  await expect(root.write(path, { ...role, port: 'ssh' })).rejects.toThrow('Field validation failed');
  await root.write(path, { ...role, key_type: 'ca', allow_user_certificates: true });
  expect(Object.keys((await root.read<object>(path)).data).filter(name => name in hosts)).toEqual([]);
});

const anyUser = { allowed_users: '*', default_user: 'deploy' };

it.for([
  { role: anyUser, principals: [], outcome: 'INVALID_INPUT' },
  { role: anyUser, principals: ' , ', outcome: 'INVALID_INPUT' },
  { role: anyUser, principals: ['ada'], outcome: 'ada' },
  { role: anyUser, principals: undefined, outcome: 'deploy' },
  { role: { allowed_users: '*' }, principals: undefined, outcome: 'INVALID_REQUEST' },
  { role: { allowed_domains: '*' }, principals: undefined, outcome: 'INVALID_REQUEST' },
  { role: { allowed_users: 'deploy' }, principals: undefined, outcome: 'INVALID_REQUEST' },
  { role: { allowed_users: '*', allow_empty_principals: true }, principals: undefined, outcome: '(none)' },
])(
  'signing for $principals with the role $role gives $outcome, also on a raw path',
  async ({ role, principals: valid_principals, outcome }) => {
    const { root, mount, engine, run, public_key } = await setUp({ key_type: 'ed25519' }, 'ed25519');
    await engine.writeRole('any', { allow_user_certificates: true, allow_host_certificates: true, ...role });
    const request = { public_key, cert_type: 'allowed_domains' in role ? 'host' : 'user' } as const;
    const raw = { ...request, valid_principals: valid_principals?.toString() };
    for (const sign of [
      () => engine.sign('any', { ...request, valid_principals }),
      async () => (await root.write<{ signed_key: string }>(`${mount}/sign/any`, raw)).data,
    ]) {
      const seen = await sign().then(
        signed =>
          /Principals:\s+(\S+)/.exec(run('ssh-keygen -L -f cert', { cert: `${signed?.signed_key}` }))?.[1],
        (error: unknown) => (isVaultError(error) ? error.code : error),
      );
      expect(seen).toBe(outcome);
    }
  },
);

it('ssh.writeRole rejects a write that would remove the lifetime and the forced command', async () => {
  const { engine, run, public_key } = await setUp({ key_type: 'ed25519' }, 'ed25519');
  const users = { allow_user_certificates: true, allowed_users: 'ada' };
  const limited = { ...users, max_ttl: '1h', default_critical_options: { 'force-command': 'uptime' } };
  await engine.writeRole('ops', limited);
  await engine.writeRole('ops', limited);
  const { message } = await failure(engine.writeRole('ops', { ...users, allowed_users: 'ada,bob' }));
  expect(message).toContain('omits max_ttl, default_critical_options,');

  await engine.writeRole('ops', { ...(await engine.readRole('ops')), allowed_users: 'ada,bob' });
  const request = { public_key, valid_principals: 'bob' };
  const { signed_key } = await engine.sign('ops', request);
  expect(run('ssh-keygen -L -f cert', { cert: signed_key })).toContain('force-command uptime');
  await responseError('INVALID_REQUEST', engine.sign('ops', { ...request, ttl: '2h' }));
});

it('a wrapped signature needs a principal too', async () => {
  const { root, mount, engine, public_key } = await setUp({ key_type: 'ed25519' }, 'ed25519');
  const sign = (role: string) => root.write(`${mount}/sign/${role}`, { public_key }, { wrapTtl: 60 });
  await engine.writeRole('any', { allow_user_certificates: true, allowed_users: '*' });
  await engine.writeRole('deploy', { allow_user_certificates: true, ...anyUser });
  expect((await failure(sign('any'))).code).toBe('INVALID_INPUT');
  expect((await sign('deploy')).wrap_info).toBeTruthy();
});

it('a second generateCa leaves the CA as it is, until that is deleted', async () => {
  const { root, mount, engine, ca } = await setUp({ key_type: 'ed25519' }, 'ed25519');
  expect((await failure(engine.generateCa({ key_type: 'ed25519' }))).code).toBe('INVALID_REQUEST');
  expect(await engine.readCa()).toBe(ca);
  await root.delete(`${mount}/config/ca`);
  expect(await engine.generateCa({ key_type: 'ed25519' })).not.toBe(ca);
});
