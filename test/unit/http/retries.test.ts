import { describe, expect, test } from 'vitest';
import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type Step, scriptedTransport } from './scripted-transport.ts';

const [one, two, three] = ['http://node1:8200', 'http://node2:8200', 'http://node3:8200'];
const refused = networkError('ECONNREFUSED', 'connect');
const reset = networkError('ECONNRESET');
const ok = { body: { data: {} } };
const noLeader = {
  status: 500,
  body: { errors: ['local node not active but active cluster node not found'] },
};
const sealed = { status: 503, body: { errors: ['Vault is sealed'] } };

function open(steps: readonly Step[], options: Partial<VaultClientOptions> = {}) {
  const transport = scriptedTransport(...steps);
  const clock = manualClock();
  const vault = new VaultClient({ address: one, transport, clock, random: () => 0.5, ...options });
  return { vault, clock, sent: transport.sent };
}
const read = (vault: VaultClient) => vault.send({ route: 'GET /kv/a' });
const write = (vault: VaultClient) => vault.send({ route: 'POST /kv/a', body: {} });

describe('the default retry policy', () => {
  test('outlasts an election of 29 s, for reads and writes', async () => {
    for (const act of [read, write]) {
      const { vault, clock } = open([() => (clock.monotonicMs() < 29_000 ? noLeader : ok)]);
      await expect(act(vault)).resolves.toMatchObject({ status: 200 });
    }
  });

  test('sends a request within a second after a long election ends', async () => {
    const { vault, clock } = open([() => (clock.monotonicMs() < 20_000 ? noLeader : ok)], {
      random: () => 1,
    });
    await read(vault);
    expect(clock.monotonicMs()).toBeLessThanOrEqual(21_000);
  });

  test('makes its last attempt after 30 s without a leader, and then throws NO_ACTIVE_NODE', async () => {
    const { vault, clock, sent } = open([noLeader]);
    await expect(write(vault)).rejects.toMatchObject({ code: 'NO_ACTIVE_NODE' });
    expect(sent.length).toBeGreaterThan(10);
    expect(clock.monotonicMs()).toBe(30_000);
  });

  test('retries a read three times after a connection reset, and a write not at all', async () => {
    const { vault, sent } = open([ok, reset]);
    await read(vault);
    await expect(read(vault)).rejects.toMatchObject({ code: 'NETWORK', attempts: 4 });
    expect(sent).toHaveLength(5);
    await expect(write(vault)).rejects.toMatchObject({ code: 'NETWORK', attempts: 1 });
  });

  test('retries a refused connection three times if the address never responded, and for 30 s if it once did', async () => {
    const { vault, clock } = open([refused]);
    await expect(read(vault)).rejects.toMatchObject({ code: 'NETWORK', attempts: 4 });
    expect(clock.monotonicMs()).toBeLessThan(2000);
    const known = open([ok, refused]);
    await read(known.vault);
    await expect(read(known.vault)).rejects.toMatchObject({ code: 'NETWORK' });
    expect(known.clock.monotonicMs()).toBe(30_000);
  });

  test('retries only three times, without waiting for an election, at a node selected with withNode', async () => {
    const { vault, clock } = open([noLeader]);
    await expect(read(vault.withNode(one))).rejects.toMatchObject({ attempts: 4 });
    expect(clock.monotonicMs()).toBeLessThan(2000);
  });

  test('throws SEALED without backoff if every reachable node is sealed', async () => {
    const nodes = [two, three];
    for (const down of [undefined, one, three]) {
      const { vault, clock, sent } = open([({ origin }) => (origin === down ? refused : sealed)], { nodes });
      await expect(read(vault)).rejects.toMatchObject({ code: 'SEALED' });
      const reads = sent.filter(({ path }) => path === '/v1/kv/a');
      expect(reads.map(({ origin }) => origin)).toEqual([one, two, three]);
      expect(clock.delays).toEqual([]);
    }
  });

  test('keeps waiting for an election if only one node is sealed', async () => {
    const { vault, clock } = open(
      [({ origin }) => (origin === two ? sealed : clock.monotonicMs() < 9000 ? noLeader : ok)],
      { nodes: [two, three] },
    );
    await expect(read(vault)).resolves.toMatchObject({ status: 200 });
  });
});

describe('the retry option', () => {
  test('forMs sets the retry period, even if no node has ever responded', async () => {
    const { vault, clock } = open([refused], { retry: { forMs: 5000 } });
    await expect(read(vault)).rejects.toMatchObject({ code: 'NETWORK' });
    expect(clock.monotonicMs()).toBe(5000);
  });

  test('attempts sets the number of attempts, however long they take', async () => {
    const { vault, sent } = open([noLeader], { retry: { attempts: 6 } });
    await expect(write(vault)).rejects.toMatchObject({ attempts: 6 });
    expect(sent).toHaveLength(6);
  });

  test('stops at the first limit if both attempts and forMs are set', async () => {
    const few = open([noLeader], { retry: { attempts: 2, forMs: 60_000 } });
    await expect(write(few.vault)).rejects.toMatchObject({ attempts: 2 });
    const brief = open([noLeader], { retry: { attempts: 100, forMs: 1000 } });
    await expect(write(brief.vault)).rejects.toThrow();
    expect(brief.clock.monotonicMs()).toBe(1000);
  });

  test.each([0, -1, Number.NaN, '5'])('forMs %j is rejected', forMs => {
    expect(() => open([ok], { retry: { forMs: forMs as number } })).toThrow('retry.forMs: must be a number');
  });
});

test('PAYLOAD_TOO_LARGE is not retried', async () => {
  const tooLarge = {
    status: 500,
    body: { errors: ['put failed due to value being too large; got 156 bytes'] },
  };
  const { vault, sent } = open([tooLarge]);
  const writing = vault.send({ route: 'POST /kv/a', body: {}, repeat: 'safe' });
  await expect(writing).rejects.toMatchObject({ code: 'PAYLOAD_TOO_LARGE' });
  expect(sent).toHaveLength(1);
});
