import { describe, expect, test } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from './scripted-transport.ts';

const failures = {
  'is sealed': { status: 503, body: { errors: ['Vault is sealed'] } },
  'knows no leader': {
    status: 503,
    body: { errors: ['local node not active but active cluster node not found'] },
  },
  'is down': networkError('ECONNREFUSED', 'connect'),
};

type Failure = ScriptedResponse | Error;

/** A load balancer that gives each request to the next of three nodes. `failNext` fails the one whose turn it is. */
function roundRobin(health: object) {
  const failing = new Map<number, Failure>();
  let count = 0;
  const transport = scriptedTransport(({ path }) => {
    const failure = failing.get(count++ % 3);
    if (failure !== undefined) return failure;
    if (path.startsWith('/v1/sys/health')) return { body: { cluster_id: 'a', ...health } };
    if (path === '/v1/sys/seal-status') return { body: { storage_type: 'raft' } };
    return { body: { request_id: 'id', data: { found: true } } };
  });
  const vault = new VaultClient({
    address: 'http://balancer:8200',
    transport,
    random: () => 0,
    reads: 'leader',
  });
  return {
    vault,
    sent: transport.sent,
    failNext: (failure: Failure) => failing.set(count % 3, failure),
  };
}

describe("a read with reads: 'leader' behind a round-robin load balancer", () => {
  describe.each([
    ['OpenBao', { version: '2.7.2' }, 'X-Vault-Index'],
    ['Vault Enterprise', { version: '2.0.1+ent', performance_standby: false }, 'X-Vault-Forward'],
  ])('in front of %s', (_, health, header) => {
    test.each(Object.entries(failures))(
      'is retried on the next node, and still requests forwarding, if one of three nodes %s',
      async (_, failure) => {
        const { vault, sent, failNext } = roundRobin(health);
        await vault.read('kv/a');
        sent.length = 0;
        failNext(failure);
        expect((await vault.read('kv/a')).data).toEqual({ found: true });
        expect(sent.map(({ path }) => path)).toEqual(['/v1/kv/a', '/v1/kv/a']);
        expect(sent[0]?.headers).toHaveProperty(header);
        expect(sent[1]?.headers).toEqual(sent[0]?.headers);
      },
    );
  });

  test('that fails at one node makes the next read query the server version again, since a node may have been upgraded', async () => {
    const { vault, sent, failNext } = roundRobin({ version: '2.6.2' });
    await vault.read('kv/a');
    failNext(failures['is sealed']);
    await vault.read('kv/a');
    sent.length = 0;
    await vault.read('kv/a');
    expect(sent[0]?.path).toBe('/v1/sys/health?standbyok=true');
  });

  test('queries the server version before a retry if no node has reported it yet', async () => {
    const responses = [failures['is down'], failures['is down'], failures['is down']];
    const transport = scriptedTransport(
      ({ path }) =>
        responses.shift() ?? {
          body: path.startsWith('/v1/sys/health')
            ? { cluster_id: 'a', version: '2.7.2' }
            : { request_id: 'id', data: {} },
        },
    );
    await new VaultClient({
      address: 'http://balancer:8200',
      transport,
      random: () => 0,
      reads: 'leader',
    }).read('kv/a');
    const reads = transport.sent.filter(({ path }) => path === '/v1/kv/a');
    expect(reads.map(({ headers }) => 'X-Vault-Index' in headers)).toEqual([false, true]);
  });
});

describe("a read with reads: 'leader' at a single address, when probes fail", () => {
  /** The client's next requests fail or succeed in the order given to `failing`. */
  function clientOf(health: object, storage_type: string, options: object = {}) {
    const failing: boolean[] = [];
    const transport = scriptedTransport(({ path }) => {
      if (failing.shift()) return failures['is down'];
      if (path.startsWith('/v1/sys/health')) return { body: { cluster_id: 'a', ...health } };
      if (path === '/v1/sys/seal-status') return { body: { storage_type } };
      return { body: { request_id: 'id', data: {} } };
    });
    const vault = new VaultClient({
      address: 'http://balancer:8200',
      transport,
      random: () => 0,
      ...options,
    });
    return { vault, failing, lastHeaders: () => transport.sent.at(-1)?.headers ?? {} };
  }

  const editions = [
    ['OpenBao 2.7', { version: '2.7.2' }, 'X-Vault-Index'],
    ['Vault Enterprise', { version: '2.0.1+ent', performance_standby: true }, 'X-Vault-Forward'],
  ] as const;

  test.each(editions)(
    'still requests forwarding to the leader on a retry if an earlier check for namespace support identified the server as %s',
    async (_, health, header) => {
      const { vault, failing, lastHeaders } = clientOf(health, 'raft', { namespace: 'team' });
      await vault.read('kv/a');
      failing.push(true);
      await vault.read('kv/a');
      failing.push(true, true, true);
      await vault.withReads('leader').read('kv/a');
      expect(lastHeaders()).toHaveProperty(header);
    },
  );

  test.each(editions)(
    'still sends %s the header that forces forwarding to the leader if only the first health probe fails',
    async (_, health, header) => {
      const { vault, failing, lastHeaders } = clientOf(health, 'raft');
      failing.push(true);
      await vault.withReads('leader').read('kv/a');
      expect(lastHeaders()).toHaveProperty(header);
    },
  );

  test("forces forwarding with PostgreSQL's maximum X-Vault-Index on a retry, after the storage type lookup and the first attempt have failed", async () => {
    const { vault, failing, lastHeaders } = clientOf({ version: '2.7.2' }, 'postgresql');
    failing.push(false, true, true);
    await vault.withReads('leader').read('kv/a');
    expect(atob(lastHeaders()['X-Vault-Index'] ?? '')).toContain('FFFFFFFF/FFFFFFFF');
  });
});
