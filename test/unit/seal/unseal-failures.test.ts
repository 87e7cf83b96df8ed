import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { keepUnsealed } from '../../../src/seal/keep-unsealed.ts';
import { checkMigrationPlan } from '../../../src/seal/migration/migration-plan.ts';
import { withReusableShares } from '../../../src/seal/shares/reusable-shares.ts';
import type { ShareSource } from '../../../src/seal/shares/share-source.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';
import { AbortProbe } from './abort-probe.ts';

const share = (x: string): string => `${'5a'.repeat(32)}${x}`;
const shares = [share('01'), share('02')];
const sealed = (more = {}) => ({
  body: { type: 'shamir', initialized: true, sealed: true, t: 2, n: 3, progress: 0, ...more },
});

function node(...steps: Step[]) {
  const clock = new VirtualClock();
  const transport = scriptedTransport(...steps);
  return {
    clock,
    sent: transport.sent,
    vault: new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock }),
  };
}

describe('unsealNode', () => {
  it.each([
    ['was removed from its cluster', { removed_from_cluster: true }, shares],
    ['must be an array or an async iterable', {}, share('01')],
    ['has 34 bytes', {}, [share('0101')]],
    ['x coordinate of 0', {}, [share('00')]],
    ['the key of a cluster with a single share has 32', { t: 1 }, [share('0101')]],
  ])('sends no share, and throws "%s", for a removed node or bad share', async (message, status, given) => {
    const { vault, sent } = node(sealed(status));
    await expect(unsealNode(vault, given as string[])).rejects.toThrow(message);
    expect(sent.map(request => request.method)).toEqual(['GET']);
  });

  it("throws if the node's unseal progress is lower than the number of shares sent", async () => {
    const { vault } = node(sealed(), sealed({ progress: 1 }));
    await expect(unsealNode(vault, shares)).rejects.toThrow('counts 1 of 2 shares');
  });

  it('throws PERMISSION_DENIED for a 403, and does not blame the shares', async () => {
    const { vault } = node(sealed(), { status: 403, body: { errors: ['permission denied'] } });
    expect((await failure(unsealNode(vault, shares))).code).toBe('PERMISSION_DENIED');
  });

  it.each([{ planOnly: true }, { wrapTtl: 60 }, { timeoutMs: 'soon' }])(
    'rejects the options %j before any request',
    async options => {
      const { vault, sent } = node(sealed());
      expect((await failure(unsealNode(vault, shares, options as never))).code).toBe('INVALID_INPUT');
      expect(sent).toEqual([]);
    },
  );

  it.each([
    ['unseals', sealed({ sealed: false })],
    ['accepts the key and begins to join', sealed()],
  ])("sends no more shares if the node %s early thanks to someone else's share", async (_, response) => {
    const { vault, sent } = node(sealed({ progress: 1 }), response, sealed({ sealed: false }));
    expect(await unsealNode(vault, shares)).toMatchObject({ sealed: false, wrongShares: [] });
    expect(sent.filter(({ method }) => method === 'PUT')).toHaveLength(1);
  });

  it('sends its shares at most twice while someone else keeps entering a wrong one', async () => {
    const rejection = { status: 400, body: { errors: ['cipher: message authentication failed'] } };
    const { vault, sent } = node(({ method }) => (method === 'GET' ? sealed({ progress: 1 }) : rejection));
    expect(await failure(unsealNode(vault, shares))).toMatchObject({
      code: 'SHARES_REJECTED',
      cause: { status: 400 },
    });
    expect(sent.filter(({ method }) => method === 'PUT')).toHaveLength(2);
  });

  it('throws a gateway\'s 502, not SHARES_REJECTED, even if its text says "message authentication failed"', async () => {
    const { vault } = node(sealed(), { status: 502, body: { errors: ['message authentication failed'] } });
    expect(await failure(unsealNode(vault, shares))).toMatchObject({ status: 502 });
  });

  it('sends no further share once it is aborted', async () => {
    const { vault, sent } = node(sealed(), sealed({ progress: 1 }));
    const stop = new AbortController();
    const aborted = unsealNode(vault, shares, { signal: stop.signal, onProgress: () => stop.abort() });
    expect((await failure(aborted)).code).toBe('ABORTED');
    expect(sent.map(({ method }) => method)).toEqual(['GET', 'PUT']);
  });

  it.each([false, true])(
    'throws ABORTED at once if aborted while the share source waits for input (withReusableShares: %s)',
    async reusable => {
      const { vault } = node(sealed());
      const stop = new AbortController();
      async function* waiting(): AsyncGenerator<string> {
        yield await new Promise<string>(() => stop.abort());
      }
      const unseal = (source: ShareSource = []) => unsealNode(vault, source, { signal: stop.signal });
      const aborted = reusable ? withReusableShares(waiting(), unseal) : unseal(waiting());
      expect((await failure(aborted)).code).toBe('ABORTED');
    },
  );

  it.each([false, true])('waits for its share source to close (withReusableShares: %s)', async reusable => {
    const { vault, clock } = node(request => sealed({ sealed: request.method === 'GET' }));
    let isClosed = false;
    async function* slowToClose(): AsyncGenerator<string> {
      try {
        yield* shares;
      } finally {
        await clock.settle();
        isClosed = true;
      }
    }
    const unseal = (source: ShareSource = []) => unsealNode(vault, source);
    await (reusable ? withReusableShares(slowToClose(), unseal) : unseal(slowToClose()));
    expect(isClosed).toBe(true);
  });

  it('reports a long wait for a node that has accepted the shares', async () => {
    const { vault, clock } = node(sealed(), sealed({ progress: 1 }), sealed());
    const onProgress = vi.fn();
    const failed = failure(unsealNode(vault, shares, { onProgress }));
    await clock.advance(61_000);
    await failed;
    expect(onProgress).toHaveBeenLastCalledWith(expect.objectContaining({ problem: expect.any(String) }));
  });

  it.each([
    ['unseals within timeoutMs', 200_000, undefined, 'unsealed'],
    ['stays sealed', 900_000, undefined, 'TIMEOUT'],
    ['has not received it', 200_000, 1, 'TIMEOUT'],
    ['responds that it is sealed, and counts no share', 200_000, 0, 'TIMEOUT'],
  ])('outlasts the timeout of the last share if the node %s', async (_, unsealMs, progress, expected) => {
    let puts = 0;
    let lateResponses = 0;
    const { vault, clock } = node(({ method }) => {
      if (method === 'PUT' && ++puts === 2) throw new TransportTimeout(60_000);
      if (puts < 2 || progress !== undefined)
        return sealed({ progress: puts < 2 ? puts : progress, sealed: clock.monotonicMs() < untilMs });
      // A busy node does not respond, and the request that was waiting for it gets the earlier state.
      if (clock.monotonicMs() < untilMs) throw new TransportTimeout(8000);
      return sealed({ sealed: ++lateResponses === 1 });
    });
    const untilMs: number = clock.monotonicMs() + unsealMs;
    const outcome = unsealNode(vault, shares, { timeoutMs: 300_000 }).then(
      () => 'unsealed',
      error => error.code,
    );
    await clock.advance(301_000);
    expect([await outcome, puts]).toEqual([expected, 2]);
  });

  it.each([
    ['has another key', 'cipher: message authentication failed', 'SHARES_REJECTED'],
    ['cannot reach its KMS', 'connect: connection refused', 'INVALID_REQUEST'],
  ])('blames the seal, and tries no other shares, if a node with auto-unseal %s', async (_, cause, code) => {
    const errors = [`failed to verify recovery key: failed to decrypt encrypted stored keys: ${cause}`];
    const status = sealed({ type: 'transit', recovery_seal: true });
    const { vault, sent } = node(({ method }) =>
      method === 'GET' ? status : { status: 400, body: { errors } },
    );
    const error = await failure(unsealNode(vault, [...shares, `${'11'.repeat(32)}03`]));
    expect(error).toMatchObject({ code, message: expect.stringContaining('same key') });
    expect(error.message).not.toContain('rekey');
    expect(sent.filter(({ method }) => method === 'PUT')).toHaveLength(1);
  });

  it('throws after timeoutMs if the node accepts the shares but stays sealed', async () => {
    const { vault, clock } = node(sealed(), sealed({ progress: 1 }), sealed());
    const failed = failure(unsealNode(vault, shares, { timeoutMs: 1000 }));
    await clock.advance(2000);
    expect((await failed).message).toContain('accepted the shares and is still sealed');
  });

  it.each([false, true])(
    'closes the share source once, and succeeds even if closing it fails (withReusableShares: %s)',
    async reusable => {
      const { vault } = node(request => sealed({ sealed: request.method === 'GET' }));
      const typed = shares.values();
      const close = vi.fn(() => Promise.reject(new Error('the terminal is gone')));
      const source = { [Symbol.asyncIterator]: () => ({ next: async () => typed.next(), return: close }) };
      const status = reusable
        ? withReusableShares(source, (kept = []) => unsealNode(vault, kept))
        : unsealNode(vault, source);
      expect((await status).sealed).toBe(false);
      expect(close).toHaveBeenCalledOnce();
    },
  );
});

it('keepUnsealed rejects options without a "hold" callback, or with "shares" that can be read only once', async () => {
  const { vault, sent } = node();
  async function* once() {
    yield* shares;
  }
  await expect(keepUnsealed([vault], { shares } as never)).rejects.toThrow('hold: must be a function');
  await expect(keepUnsealed([vault], { shares: once(), hold: () => false } as never)).rejects.toThrow(
    /^shares: can be read only once.*pass a function/,
  );
  expect(sent).toEqual([]);
});

it.each([
  ['from', 'Shamir seal'],
  ['from', undefined],
  ['to', 'transit seal'],
  ['to', 'shamir'],
  ['restart', undefined],
  ['shares', 'one text'],
])('checkMigrationPlan rejects a seal migration plan whose "%s" has the invalid value %j', (name, value) => {
  const plan = { from: 'shamir', to: 'transit', shares, restart() {}, [name]: value };
  expect(() => checkMigrationPlan(plan)).toThrow(`${name}: must`);
});

it('keepUnsealed resends shares that were accepted if the node is still sealed at the next poll', async () => {
  const denied = { status: 403, body: { errors: ['permission denied'] } };
  const attempt = [sealed(), sealed(), sealed({ progress: 1 })];
  const { vault, clock } = node(...attempt, sealed(), denied, ...attempt, sealed({ sealed: false }));
  const events: string[] = [];
  const keeper = keepUnsealed([vault], {
    shares,
    hold: () => false,
    onEvent: ({ type }) => events.push(type),
  });
  await clock.advance(1500);
  await keeper.close();
  expect(events).toEqual(['failed', 'opened']);
});

it.each([
  ['has rejected the shares', { status: 400, body: { errors: ['cipher: message authentication failed'] } }],
  ['has accepted the shares and is still sealed', sealed()],
])('aborting unsealNode aborts its status request to a node that %s', async (_, response) => {
  const probe = new AbortProbe(/unseal seal-status$/);
  const transport = probe.wrap(scriptedTransport(sealed(), sealed({ progress: 1 }), response, sealed()));
  const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock: new VirtualClock() });
  await failure(unsealNode(vault, shares, { signal: probe.signal }));
  expect([probe.hasAbortedRequest, probe.withoutSignal]).toEqual([true, []]);
});
