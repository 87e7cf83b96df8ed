import { describe, expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';

function connect(...steps: readonly Step[]) {
  const transport = scriptedTransport(...steps);
  const retry = { attempts: 1 };
  return {
    vault: new VaultClient({ address: 'http://node1:8200', token: 't', transport, retry }),
    transport,
  };
}

const state = { initialized: true, sealed: false, standby: false, version: '2.7.2' };

describe('sys.health', () => {
  test.each([
    [200, 'active'],
    [429, 'standby'],
    [472, 'dr-secondary'],
    [473, 'performance-standby'],
    [474, 'standby-without-active'],
    [501, 'uninitialized'],
    [503, 'sealed'],
    [530, 'removed'],
    [299, 'unknown'],
    [404, 'unknown'],
  ] as const)('maps status %i to the state %s', async (status, name) => {
    const { vault } = connect({ status, body: state });
    expect(await vault.sys.health()).toMatchObject({ status, state: name, version: '2.7.2' });
  });

  test.each([
    [{ ...state, initialized: false, sealed: true }, 'uninitialized'],
    [{ ...state, removed_from_cluster: true, sealed: true }, 'removed'],
    [{ ...state, sealed: true, standby: true }, 'sealed'],
    [state, 'active'],
    [{ ...state, standby: true, ha_connection_healthy: false }, 'standby-without-active'],
    [{ ...state, standby: true }, 'standby'],
    [{ ...state, standby: true, performance_standby: true }, 'performance-standby'],
    [{ ...state, replication_dr_mode: 'secondary' }, 'dr-secondary'],
    [{ ...state, standby: undefined }, 'unknown'],
  ])('reads the state from the body if the status codes are customized: %j', async (body, name) => {
    const { vault, transport } = connect({ status: 200, body });
    expect((await vault.sys.health({ query: { standbyok: true } })).state).toBe(name);
    expect(transport.sent[0]?.path).toBe('/v1/sys/health?standbyok=true');
  });

  test.each([
    [{ status: 503, body: '' }, 'responded with status 503; is there another service'],
    [{ status: 200, body: { status: 'ok' } }, 'responded with status 200; is there another service'],
    [
      { status: 429, body: { errors: ['rate limit'] } },
      'responded with status 429; is there another service',
    ],
    [{ status: 200, body: '<html>' }, "which is not Vault's JSON"],
  ] as const)('throws PROTOCOL for a response that is not from Vault: %j', async (response, message) => {
    await expect(connect(response).vault.sys.health()).rejects.toMatchObject({ code: 'PROTOCOL' });
    await expect(connect(response).vault.sys.health()).rejects.toThrow(message);
  });

  test('rejects a 3xx status in its activecode parameter, and sends nothing', async () => {
    const { vault, transport } = connect({ status: 200, body: state });
    await expect(vault.sys.health({ query: { activecode: 301 } })).rejects.toThrow(
      'query.activecode: must be a status from 200 to 299 or from 400 to 599',
    );
    expect(transport.sent).toHaveLength(0);
  });

  test.each([502, 504, 400])('throws for HTTP %i, which is not a health status', async status => {
    await expect(connect({ status, body: { errors: [] } }).vault.sys.health()).rejects.toMatchObject({
      status,
    });
  });
});

describe('sys.init', () => {
  const scheme = { secret_shares: 1, secret_threshold: 1 };

  test('returns a partial response that has only key shares or only a root token, instead of throwing', async () => {
    for (const body of [{ keys: ['a'] }, { root_token: 't' }, { recovery_keys: ['a'], keys: [] }]) {
      expect(await connect({ body }).vault.sys.init(scheme)).toEqual(body);
    }
  });

  test('throws PROTOCOL if the response has neither key shares nor a root token', async () => {
    for (const response of [{ status: 204 }, { body: {} }, { body: { ok: true } }]) {
      await expect(connect(response).vault.sys.init(scheme)).rejects.toMatchObject({ code: 'PROTOCOL' });
    }
  });

  test('is never retried or failed over', async () => {
    for (const failure of [
      Object.assign(new Error('x'), { code: 'ECONNREFUSED' }),
      { status: 500, body: {} },
    ]) {
      const transport = scriptedTransport(failure);
      const vault = new VaultClient({ address: 'http://a', nodes: ['http://b'], transport });
      await expect(vault.sys.init(scheme)).rejects.toThrow();
      expect(transport.sent).toHaveLength(1);
    }
  });

  test('has a default timeout of five minutes, even if timeoutMs is passed as undefined', async () => {
    const { vault, transport } = connect({ body: { keys: ['a'] } }, { body: { keys: ['a'] } });
    await vault.sys.init(scheme, { timeoutMs: undefined });
    await vault.sys.init(scheme, { timeoutMs: 5 });
    expect(transport.sent.map(({ timeoutMs }) => timeoutMs)).toEqual([300_000, 5]);
  });

  test('rejects a secret_threshold above secret_shares, and sends nothing', async () => {
    const { vault, transport } = connect({ body: {} });
    await expect(vault.sys.init({ secret_shares: 1, secret_threshold: 2 })).rejects.toThrow(
      'secret_threshold',
    );
    expect(transport.sent).toEqual([]);
  });
});

test.each(['', '  ', undefined, 5, null])(
  'sys.unseal rejects %j as a key share and sends nothing',
  async key => {
    const { vault, transport } = connect({ body: state });
    await expect(vault.sys.unseal({ key } as never)).rejects.toThrow('key: must be a key share');
    expect(transport.sent).toEqual([]);
  },
);

test('sys, raft and auth methods throw PROTOCOL for a 200 with an unexpected body', async () => {
  const shapes = [{}, { data: null }, { data: 'x' }, { sealed: null }];
  for (const body of shapes) {
    const { vault } = connect({ body });
    const { sys } = vault;
    const calls: Readonly<Record<string, () => Promise<unknown>>> = {
      initialized: () => sys.initialized(),
      sealStatus: () => sys.sealStatus(),
      unseal: () => sys.unseal({ key: 'aa' }),
      health: () => sys.health(),
      leader: () => sys.leader(),
      haStatus: () => sys.haStatus(),
      'policies.list': () => sys.policies.list(),
      'raft.configuration': () => vault.raft.configuration(),
      'raft.join': () => vault.raft.join({ leader_api_addr: 'http://node1:8200' }),
      'token.renewSelf': () => vault.auth.token.renewSelf(),
      'token.create': () => vault.auth.token.create(),
      'approle.login': () => vault.auth.approle().login({ role_id: 'role', secret_id: 'secret' }),
      'approle.readRoleId': () => vault.auth.approle().readRoleId('ci'),
      'approle.createSecretId': () => vault.auth.approle().createSecretId('ci'),
      'auth.list': () => vault.auth.approle().listRoles(),
      'wrapping.wrap': () => sys.wrapping.wrap({ a: 1 }, { ttl: '5m' }),
    };
    for (const [name, call] of Object.entries(calls)) {
      await expect(call(), `${name} with ${JSON.stringify(body)}`).rejects.toMatchObject({
        code: 'PROTOCOL',
      });
    }
  }
});
