import { describe, expect, it } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { database } from '../../../src/engines/index.ts';
import { Secret, VaultClient } from '../../../src/index.ts';
import { sysKeys } from '../../../src/lifecycle/index.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';

type Row = [name: string, call: (vault: VaultClient, value: string | Secret) => Promise<unknown>];

/** Runs a call against a server that accepts everything, and returns all that it has sent. */
async function sentBy(call: Row[1], value: string | Secret): Promise<string> {
  const body = {
    sealed: true,
    joined: true,
    root_token: 't',
    auth: { client_token: 't' },
    wrap_info: null,
    data: { hash: 'h', version: 1 },
  };
  const transport = scriptedTransport({ status: 200, body });
  await call(new VaultClient({ address: 'https://vault.example', transport }), value);
  return JSON.stringify(transport.sent.map(({ headers, body }) => [headers, body]));
}

const secret = new Secret('the-real-value');
const requirement = { mfa_request_id: 'id', mfa_constraints: {} };

describe.each<Row>([
  ['sys.unseal', (vault, key) => vault.sys.unseal({ key })],
  ['rekey.update', (vault, key) => sysKeys(vault).rekey.update({ key, nonce: 'n' })],
  ['rekey.verify', (vault, key) => sysKeys(vault).rekey.verify({ key, nonce: 'n' })],
  ['generateRoot.start', (vault, otp) => sysKeys(vault).generateRoot.start({ otp })],
  ['generateRoot.update', (vault, key) => sysKeys(vault).generateRoot.update({ key, nonce: 'n' })],
  ['raft.join', (vault, leader_client_key) => vault.raft.join({ leader_client_key })],
  ['audit.hash', (vault, input) => vault.sys.audit.hash('file', input)],
  ['token.create', (vault, id) => vault.auth.token.create({ id })],
  ['token.revoke', (vault, token) => vault.auth.token.revoke(token)],
  ['validateMfa', (vault, phone) => vault.auth.validateMfa(requirement, { phone })],
  ['approle.login', (vault, secretId) => vault.auth.approle().login({ roleId: 'r', secretId })],
  ['writeRole', (vault, role_id) => vault.auth.approle().writeRole('a', { role_id })],
  ['writeRoleId', (vault, id) => vault.auth.approle().writeRoleId('a', id)],
  [
    'createCustomSecretId',
    (vault, secret_id) => vault.auth.approle().createCustomSecretId('a', { secret_id }),
  ],
  ['a raw write to an auth method', (vault, password) => vault.write('auth/userpass/users/a', { password })],
])('%s', (_, call) => {
  it('sends the value of a Secret, without a warning', async () => {
    const warnings = captureWarnings();
    expect(await sentBy(call, secret)).toContain(secret.reveal());
    expect(warnings).toEqual([]);
  });

  it('rejects the text [secret]', async () => {
    for (const text of [secret.toString(), secret.toJSON()])
      await expect(sentBy(call, text)).rejects.toThrow('pass the Secret itself');
  });
});

it.each<Row>([
  ['withToken', (vault, token) => vault.withToken(token).auth.token.revokeSelf()],
  ['unwrap', (vault, token) => vault.sys.wrapping.unwrap(token)],
])('%s sends a Secret as its token, and warns of the text [secret], which servers deny', async (_, call) => {
  const warnings = captureWarnings();
  expect(await sentBy(call, secret)).toContain(secret.reveal());
  await sentBy(call, `${secret}`);
  expect(warnings).toEqual([expect.stringContaining('pass the Secret itself')]);
});

it.each<Row>([
  [
    'a connection URL',
    (vault, value) =>
      database(vault).writeConnection('a', { plugin_name: 'p', connection_url: `postgres://a:${value}@db` }),
  ],
  [
    'an encoded URL',
    (vault, value) =>
      database(vault).writeConnection('a', {
        connection_url: `postgres://a:${encodeURIComponent(`${value}`)}@db`,
      }),
  ],
  ['a call of api', (vault, value) => api(vault, 'ldap').write('config', { bindpass: `${value}` })],
  [
    'a call of api with a mount',
    (vault, value) => api(vault, 'aws', 'cloud').write('config/root', { secret_key: `${value}` }),
  ],
])('the text [secret] in %s is rejected', async (_, call) => {
  await expect(sentBy(call, secret)).rejects.toThrow('pass the Secret itself');
});

it.each<Row>([
  ['KV version 2', (vault, password) => vault.kv('secret').write('a', { password })],
  ['KV version 1', (vault, password) => vault.kv1('database').write('a', { password })],
  ['a raw path that may be KV', (vault, password) => vault.write('database/config/a', { password })],
  [
    'a route that may be KV',
    (vault, password) => vault.send({ route: 'POST /secret/a', body: { password } }),
  ],
  ['the cubbyhole', (vault, password) => vault.write('cubbyhole/a', { password })],
  ['wrapped data', (vault, password) => vault.write('sys/wrapping/wrap', { password })],
  ['metadata', (vault, value) => vault.auth.token.create({ meta: { password: `${value}` } })],
  ['a description', (vault, value) => vault.sys.mounts.tune('a', { description: `${value}` })],
])('the text [secret] in %s is sent only as part of a longer one', async (_, call) => {
  await expect(sentBy(call, '[secret]')).rejects.toThrow('pass the Secret itself');
  expect(await sentBy(call, 'logs show [secret]')).toContain('[secret]');
});

it('init warns of stored_shares', async () => {
  const warnings = captureWarnings();
  await sentBy(vault => vault.sys.init({ stored_shares: 1 } as never), '');
  expect(warnings.map(text => text.split('"')[1])).toEqual(['stored_shares']);
});

it("a write with one product's field succeeds without a warning if the product cannot be identified", async () => {
  const warnings = captureWarnings();
  await sentBy(vault => vault.auth.approle().writeRole('a', { token_strictly_bind_ip: true }), '');
  expect(warnings).toEqual([]);
});

it('a tune that was read is written to a mock that handles only the write', async () => {
  const transport = scriptedTransport(async ({ method }) =>
    method === 'POST' ? { status: 204 } : new Error('no handler'),
  );
  const read = { force_no_cache: false, max_lease_ttl: 60 };
  await new VaultClient({ address: 'https://vault.example', transport }).sys.mounts.tune('a', read);
  expect(transport.sent.at(-1)?.body).toBe('{"max_lease_ttl":60}');
});
