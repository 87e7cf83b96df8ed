// @module-tag heavy

import { describe, expect, it } from 'vitest';
import type { FakeClusterOptions } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

interface Reply {
  readonly status: number;
  readonly headers: Headers;
  readonly body: { readonly data?: Record<string, unknown>; readonly errors?: readonly string[] };
}

/** A cluster with a frozen clock. `node1` is the active node. */
function cluster(options: FakeClusterOptions = {}) {
  const { fake, token } = unsealedCluster({ seed: 5, ...options });
  fake.seed({ mounts: { kv: 'kv', kv2: 'kv-v2' }, kv: { 'kv/a': { n: 0 } } });
  fake.clock.advance('10s');
  fake.clock.freeze();
  const send = async (
    node: string,
    request: string,
    body?: unknown,
    headers: Record<string, string> = {},
  ): Promise<Reply> => {
    const [method = '', path] = request.split(' ');
    const response = await fake.node(node).fetch(`/v1/${path}`, {
      method,
      headers: { 'X-Vault-Token': token, 'Content-Type': 'application/json', ...headers },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return {
      status: response.status,
      headers: response.headers,
      body: text === '' ? {} : (JSON.parse(text) as Reply['body']),
    };
  };
  const readAt = async (node: string): Promise<unknown> => (await send(node, 'GET kv/a')).body.data?.['n'];
  const write = async (n: number): Promise<Reply> => await send('node1', 'PUT kv/a', { n });
  return { fake, send, readAt, write };
}

describe('the latest write to a fake cluster', () => {
  it('stays visible on the former leader after a step-down', async () => {
    const { fake, readAt, write } = cluster();
    await write(1);
    fake.stepDown();
    expect([await readAt('node1'), await readAt('node2')]).toEqual([1, 0]);
  });

  it('reaches a standby of OpenBao 100 ms later', async () => {
    for (const flavor of ['openbao-2.7', 'openbao-2.6'] as const) {
      const { fake, readAt, write } = cluster({ flavor });
      await write(1);
      expect(await readAt('node1')).toBe(1);
      expect(await readAt('node2')).toBe(0);
      fake.clock.advance(99);
      expect(await readAt('node2')).toBe(0);
      fake.clock.advance(1);
      expect(await readAt('node2')).toBe(1);
    }
  });

  it('reaches a standby only with the next write while the clock is frozen', async () => {
    const { readAt, write } = cluster();
    for (const n of [1, 2, 3]) {
      await write(n);
      expect(await readAt('node2')).toBe(n - 1);
    }
  });

  it('is visible on a standby at once on Vault, or with disableStandbyReads, or with standbyLagMs: 0', async () => {
    for (const options of [
      { flavor: 'vault-1.21' },
      { disableStandbyReads: true },
      { timing: { standbyLagMs: 0 } },
    ] as const) {
      const { readAt, write } = cluster(options);
      await write(1);
      expect(await readAt('node2')).toBe(1);
    }
  });

  it('is not lost when the leader dies', async () => {
    const { fake, readAt, write } = cluster();
    await write(1);
    fake.kill('node1');
    fake.clock.advanceUntil(() => fake.leader() !== undefined, '1m');
    expect([await readAt('node2'), await readAt('node3')]).toEqual([1, 1]);
  });

  it('is undone on every node by a reset', async () => {
    const { fake, readAt, write } = cluster();
    const mark = fake.mark();
    await write(1);
    fake.clock.advance('1s');
    expect(await readAt('node2')).toBe(1);
    fake.reset(mark);
    expect([await readAt('node1'), await readAt('node2')]).toEqual([0, 0]);
  });
});

describe('a lagging standby of a fake OpenBao', () => {
  it('rejects a check-and-set write whose cas is the version that the leader has just created', async () => {
    const { fake, send } = cluster();
    const first = await send('node1', 'POST kv2/data/a', { data: { n: 1 } });
    const second = { data: { n: 2 }, options: { cas: first.body.data?.['version'] } };
    const rejected = await send('node2', 'POST kv2/data/a', second);
    expect([rejected.status, rejected.body.errors]).toEqual([
      400,
      ['check-and-set parameter did not match the current version'],
    ]);
    fake.clock.advance(100);
    expect((await send('node2', 'POST kv2/data/a', second)).status).toBe(200);
  });

  it('does not see a new role or mount, and returns 204 for a DELETE of a new secret that it does not delete', async () => {
    const { send } = cluster();
    await send('node1', 'POST sys/auth/approle', { type: 'approle' });
    await send('node1', 'POST auth/approle/role/app', { token_policies: 'default' });
    expect((await send('node2', 'POST auth/approle/role/app/secret-id')).body.errors).toEqual([
      'role "app" does not exist',
    ]);
    await send('node1', 'POST sys/mounts/new', { type: 'kv' });
    expect((await send('node2', 'POST new/a', { n: 1 })).body.errors).toEqual([
      'no handler for route "new/a". route entry not found.',
    ]);
    await send('node1', 'POST kv2/data/b', { data: { n: 1 } });
    expect((await send('node2', 'DELETE kv2/data/b')).status).toBe(204);
    expect((await send('node1', 'GET kv2/data/b')).status).toBe(200);
  });

  it('accepts a new token, and forwards writes', async () => {
    const { send } = cluster();
    const created = (await send('node1', 'POST auth/token/create', { ttl: '1h' })).body as {
      auth?: { client_token: string };
    };
    const token = { 'X-Vault-Token': created.auth?.client_token ?? '' };
    expect((await send('node2', 'GET auth/token/lookup-self', undefined, token)).status).toBe(200);
    expect((await send('node2', 'POST kv/b', { n: 1 }, token)).status).toBe(204);
    expect((await send('node2', 'POST auth/token/revoke-self', undefined, token)).status).toBe(204);
    expect((await send('node1', 'GET auth/token/lookup-self', undefined, token)).status).toBe(403);
  });

  it('locks an AppRole out locally after five logins with unreplicated secret IDs, despite successful logins in between', async () => {
    const { fake, send } = cluster();
    await send('node1', 'POST sys/auth/approle', { type: 'approle' });
    await send('node1', 'POST auth/approle/role/app', { token_policies: 'default' });
    const role_id = (await send('node1', 'GET auth/approle/role/app/role-id')).body.data?.['role_id'];
    const login = async (node: string, secret_id: unknown): Promise<number> => {
      return (await send(node, 'POST auth/approle/login', { role_id, secret_id })).status;
    };
    for (let failures = 0; failures < 5; failures++) {
      const created = await send('node1', 'POST auth/approle/role/app/secret-id');
      const secretId = created.body.data?.['secret_id'];
      expect(await login('node2', secretId)).toBe(400);
      fake.clock.advance(100);
      expect(await login('node2', secretId)).toBe(failures < 4 ? 200 : 403);
      expect(await login('node3', secretId)).toBe(200);
    }
  });
});

describe('a request with X-Vault-Index', () => {
  const index = (reply: Reply): Record<string, string> => {
    return { 'X-Vault-Index': reply.headers.get('x-vault-index') ?? '' };
  };
  const forward = { 'X-Vault-Inconsistent': 'forward-active-node' };

  it('gets 429 from a lagging OpenBao 2.7 standby, unless forwarding is requested', async () => {
    const { fake, send, write } = cluster();
    const written = index(await write(1));
    const early = await send('node2', 'GET kv/a', undefined, written);
    expect([early.status, early.headers.get('retry-after'), early.body]).toEqual([429, '1', { errors: [] }]);
    const passedOn = await send('node2', 'GET kv/a', undefined, { ...written, ...forward });
    expect(passedOn.body.data).toEqual({ n: 1 });
    expect((await send('node2', 'GET kv/a', undefined, forward)).body.data).toEqual({ n: 0 });
    fake.clock.advance(100);
    expect((await send('node2', 'GET kv/a', undefined, written)).body.data).toEqual({ n: 1 });
  });

  it('is rejected if the index is malformed, and served if the index is from another cluster', async () => {
    const { send } = cluster();
    const encoded = (value: unknown): Record<string, string> => {
      return { 'X-Vault-Index': Buffer.from(JSON.stringify(value)).toString('base64') };
    };
    for (const wrong of [{ 'X-Vault-Index': 'zz!' }, encoded('text'), encoded({ cluster: 'a', value: 5 })]) {
      const rejected = await send('node2', 'GET sys/health', undefined, wrong);
      expect([rejected.status, rejected.body.errors]).toEqual([400, ['failed to decode "X-Vault-Index"']]);
    }
    const ofAnother = encoded({ cluster: 'another', value: '99999' });
    expect((await send('node2', 'GET kv/a', undefined, ofAnother)).status).toBe(200);
    const unknown = await send('node1', 'GET kv/a', undefined, { 'X-Vault-Inconsistent': 'x' });
    expect(unknown.body.errors).toEqual(['unknown value for "X-Vault-Inconsistent" header']);
  });

  it('is served regardless of the index by OpenBao 2.6 and Vault', async () => {
    for (const flavor of ['openbao-2.6', 'vault-1.21'] as const) {
      const { send } = cluster({ flavor });
      const reply = await send('node2', 'GET kv/a', undefined, { 'X-Vault-Index': 'zz!', ...forward });
      expect([reply.status, reply.headers.get('x-vault-index')]).toEqual([200, null]);
    }
  });
});

describe('cluster.lag', () => {
  it('delays replication to a standby by the given duration', async () => {
    const { fake, readAt, write } = cluster();
    fake.lag('node2', '2s');
    for (const n of [1, 2, 3]) {
      await write(n);
      fake.clock.advance('1s');
    }
    expect([await readAt('node2'), await readAt('node3')]).toEqual([2, 3]);
  });

  it('with Infinity stops replication to a standby until heal() is called or the lag is set to 0', async () => {
    for (const release of ['heal', 'lag'] as const) {
      const { fake, readAt, write } = cluster();
      fake.lag('node2', Number.POSITIVE_INFINITY);
      for (let n = 1; n <= 700; n++) await write(n);
      fake.clock.advance('1h');
      expect([await readAt('node2'), await readAt('node3')]).toEqual([0, 700]);
      if (release === 'heal') fake.heal();
      else fake.lag('node2', 0);
      expect(await readAt('node2')).toBe(700);
    }
  });
});

it('an election does not bring a lagging standby up to the index of a write that it lacks', async () => {
  const { fake, send, write } = cluster();
  fake.lag('node2', Number.POSITIVE_INFINITY);
  const index = (await write(1)).headers.get('x-vault-index') as string;
  for (const id of ['node3', 'node1', 'node3']) fake.elect(id);
  const headers = { 'X-Vault-Index': index, 'X-Vault-Inconsistent': 'forward-active-node' };
  expect((await send('node2', 'GET kv/a', undefined, headers)).body.data).toEqual({ n: 1 });
});
