/** A stand-in for Vault Enterprise, after developer.hashicorp.com/vault/docs/enterprise/consistency. */
import { expect, test } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { manualClock } from './manual-clock.ts';
import { scriptedTransport } from './scripted-transport.ts';

const [standby, active] = ['http://standby:8200', 'http://active:8200'];

function enterprise({ allowsForwarding = false } = {}) {
  const clock = manualClock();
  /** The time of each write. A read returns how many of them its node has. */
  const writes: number[] = [];
  const transport = scriptedTransport(({ origin, method, path, headers }) => {
    const performance_standby = origin === standby;
    if (path.startsWith('/v1/sys/health'))
      return {
        status: performance_standby ? 473 : 200,
        body: { performance_standby, version: '1.21.0+ent', enterprise: true },
      };
    if (path === '/v1/sys/leader')
      return { body: { ha_enabled: true, is_self: origin === active, performance_standby } };
    const forwards = 'X-Vault-Forward' in headers;
    if ((forwards || 'X-Vault-Inconsistent' in headers) && !allowsForwarding)
      return {
        status: 400,
        body: { errors: ['forwarding via header X-Vault-Forward disabled in configuration'] },
      };
    const lagMs = performance_standby && !forwards ? 1500 : 0;
    const count = writes.filter(atMs => atMs + lagMs <= clock.nowMs()).length;
    if (count < Number(atob(headers['X-Vault-Index'] ?? '').split(':')[2]))
      return { status: 412, body: { errors: ['required index state not present'] } };
    if (method === 'GET') return { body: { data: { count } } };
    return { status: 204, headers: { 'x-vault-index': btoa(`v1:a:${writes.push(clock.nowMs())}:0:ab`) } };
  });
  const client = (...nodes: string[]) =>
    new VaultClient({ address: standby, nodes, transport, clock, random: () => 0.5 });
  return { client, clock, writes, sent: transport.sent };
}

const write = (vault: VaultClient) => vault.write('kv/app', {}, { repeat: 'never' });
const count = async (vault: VaultClient) => (await vault.kv1('kv').read('app'))['count'];

test('a client with one address reads its own writes, by retrying until a performance standby has caught up', async () => {
  const vault = enterprise().client();
  await write(vault);
  await write(vault);
  expect([await count(vault.withReads('any')), await count(vault)]).toEqual([1, 2]);
});

test("a client that lists all nodes reads from the active node with reads: 'leader', and after a write", async () => {
  const { client, clock } = enterprise();
  const vault = client(active);
  await write(client());
  expect(await count(vault.withReads('leader'))).toBe(1);
  await write(vault);
  expect([await count(vault), clock.delays]).toEqual([2, []]);
});

test('a client that lists all nodes reads from the active node, without backoff, after its first write', async () => {
  const { client, clock } = enterprise();
  const vault = client(active);
  await write(vault);
  expect([await count(vault), clock.delays]).toEqual([1, []]);
});

test('a client reads its own write despite a lagging standby, even if it was idle for an hour before the write', async () => {
  const { client, clock } = enterprise();
  const vault = client();
  clock.schedule(3_600_000, () => {});
  await write(vault);
  expect(await count(vault)).toBe(1);
});

test("a client with one address and reads: 'leader' has a performance standby forward its reads", async () => {
  const { client } = enterprise({ allowsForwarding: true });
  await write(client());
  expect(await count(client().withReads('leader'))).toBe(1);
});

test('the client stops sending X-Vault-Forward once the server rejects it, and still reads its own writes', async () => {
  const { client, sent } = enterprise();
  const vault = client().withReads('leader');
  await write(vault);
  expect(await count(vault)).toBe(1);
  expect(sent.filter(({ headers }) => 'X-Vault-Forward' in headers)).toHaveLength(1);
});

test("if a restore rolls back the client's last write, reads throw STALE_INDEX for a minute and then succeed", async () => {
  const { client, writes, clock } = enterprise();
  const vault = client();
  await write(vault);
  writes.length = 0;
  await expect(count(vault)).rejects.toMatchObject({ code: 'STALE_INDEX' });
  clock.schedule(31_000, () => {});
  expect(await count(vault)).toBe(0);
});
