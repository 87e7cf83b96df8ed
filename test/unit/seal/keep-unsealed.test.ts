import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { keepUnsealed } from '../../../src/seal/keep-unsealed.ts';
import { responseOf } from '../../support/response-of.ts';
import { wrongShare } from '../../support/wrong-share.ts';
import { openCluster } from './open-cluster.ts';

it.each([
  ['EHOSTUNREACH', 2, 'opened'],
  ['ENOTFOUND', 2, 'opened'],
  ['ETIMEDOUT', 30, 'opened'],
  [502, 30, 'opened'],
  [502, 0.4, 'opened'],
  ['ECONNRESET', 0.4, 'opened'],
  ['ETIMEDOUT', 2, 'held'],
  [429, 30, 'held'],
])(
  'keepUnsealed unseals ("opened") or leaves sealed ("held") a node whose polls failed with %s for %d s: "%s"',
  async (fault, seconds, expected) => {
    let polls = 0;
    let backMs = 0;
    const { fake, vault, keys } = openCluster(send => async request => {
      // The outage begins at the second poll, and the transport shows nothing of its connections.
      if (++polls === 2) {
        fake.restart('node2');
        backMs = fake.clock.now() + seconds * 1000;
      }
      if (fake.clock.now() < backMs) {
        if (typeof fault === 'number') return responseOf(fault, '');
        throw Object.assign(new Error(fault), { code: fault });
      }
      return await send({ ...request, connectionWatch: undefined });
    });
    fake.clock.freeze();
    const stop = new AbortController();
    await keepUnsealed(vault.withNode(fake.node('node2').url), {
      shares: keys,
      hold: () => false,
      signal: stop.signal,
      onEvent: ({ type }) => stop.abort(type),
    });
    expect(stop.signal.reason).toBe(expected);
  },
);

describe('under keepUnsealed, a node that reports "sealed" and then restarts', () => {
  /** Returns the events until the second poll after the restart. New connections fail with `code` for three polls. */
  async function eventsWith(code: string | undefined, hold = false): Promise<string[]> {
    const stop = new AbortController();
    const events: string[] = [];
    let startMs: number | undefined;
    const { fake, vault, keys } = openCluster(send => async request => {
      startMs ??= fake.clock.now();
      const second = Math.floor((fake.clock.now() - startMs) / 1000);
      const fail = (reason: string): Error => Object.assign(new Error(reason), { code: reason });
      if (request.path.endsWith('/unseal')) events.push(`share at ${second} s`);
      if (second === 1) fake.seal('node2');
      if (second <= 3 && request.onCertificate && code !== undefined) throw fail(code);
      if (second === 4) {
        fake.restart('node2');
        throw fail('ECONNREFUSED');
      }
      if (second === 7) stop.abort();
      return await send(request);
    });
    fake.clock.freeze();
    await keepUnsealed(vault.withNode(fake.node('node2').url), {
      shares: keys,
      hold: () => hold,
      signal: stop.signal,
      onEvent: event => events.push(event.type === 'held' ? event.reason : event.type),
    });
    return [...new Set(events)];
  }

  it('gets shares only after the restart if ECONNREFUSED on new connections showed that it was shutting down', async () => {
    expect(await eventsWith('ECONNREFUSED')).toEqual(['share at 5 s', 'opened']);
  });

  it('gets shares only after the restart if ECONNRESET on new connections showed that it was shutting down', async () => {
    expect(await eventsWith('ECONNRESET')).toEqual(['share at 5 s', 'opened']);
  });

  it('stays sealed if the "hold" callback returns true', async () => {
    expect(await eventsWith('ECONNREFUSED', true)).toEqual(['hold']);
  });

  it.each([undefined, 'ETIMEDOUT', 'ENOTFOUND', 'ERR_NOCK_NO_MATCH'])(
    'stays sealed, as if sealed manually, if no connection error showed that it was shutting down (error: %s)',
    async code => {
      expect(await eventsWith(code)).toEqual(['sealed-while-running']);
    },
  );
});

describe('the "held" event of keepUnsealed', () => {
  /** Seals the node before the second poll, and returns the event. */
  async function heldEvent(wrap: (send: Transport, polls: number) => Transport): Promise<unknown> {
    let polls = 0;
    const { fake, vault, keys } = openCluster(send => request => {
      if (++polls === 2) fake.seal('node2');
      return wrap(send, polls)(request);
    });
    const stop = new AbortController();
    const options = { shares: keys, hold: () => false, signal: stop.signal };
    await keepUnsealed(vault.withNode(fake.node('node2').url), {
      ...options,
      onEvent: event => stop.abort(event),
    });
    return stop.signal.reason;
  }
  const reset: Transport = () => Promise.reject(Object.assign(new Error('reset'), { code: 'ECONNRESET' }));

  it.each<[string, RegExp, Parameters<typeof heldEvent>[0]]>([
    ['the connection stayed open', /^the connection to the node stayed open/, send => send],
    ['a poll failed', /^the cause is unknown: polls failed/, (send, polls) => (polls === 2 ? reset : send)],
    [
      'the transport does not report on its connections',
      /^the cause is unknown: .*this transport/,
      send => request => send({ ...request, connectionWatch: undefined }),
    ],
    [
      'the node keeps running behind a proxy that delivers no new connection',
      /^the connection to the node stayed open/,
      send => request => (request.onCertificate ? reset : send)(request),
    ],
  ])('explains why the node is left sealed if %s', async (_, detail, wrap) => {
    expect(await heldEvent(wrap)).toMatchObject({
      reason: 'sealed-while-running',
      detail: expect.stringMatching(detail),
    });
  });
});

it.each([
  ['after five minutes', 0, 6],
  ['only if no operator is unsealing', 1, 3],
])('keepUnsealed resends rejected shares %s', async (_, entered, expected) => {
  let sent = 0;
  const { fake, vault, keys } = openCluster(send => request => {
    if (request.path.endsWith('/unseal')) sent++;
    return send(request);
  });
  fake.restart('node2');
  const node = vault.withNode(fake.node('node2').url);
  let polls = 0;
  const keeper = keepUnsealed(node, {
    shares: [...keys.slice(0, 2), wrongShare(...keys.slice(0, 2))],
    intervalMs: 60_000,
    async hold() {
      if (++polls === 2 && entered > 0) await node.sys.unseal({ key: keys[4] ?? '' });
      if (polls === 8) void keeper.close();
      return false;
    },
  });
  await keeper;
  expect(sent - entered).toBe(expected);
});

it.each(['ECONNREFUSED', 'ECONNRESET'])(
  'keepUnsealed assumes a restart and unseals if one of its two probe connections to a sealed node gets %s',
  async code => {
    const stop = new AbortController();
    let requests = 0;
    const { fake, vault, keys } = openCluster(send => async request => {
      if (++requests === 2) fake.seal('node2');
      if (requests === 4) throw Object.assign(new Error(code), { code });
      if (requests === 5 && code === 'ECONNRESET') throw Object.assign(new Error(), { code: 'ECONNREFUSED' });
      return await send({ ...request, connectionWatch: undefined });
    });
    await keepUnsealed(vault.withNode(fake.node('node2').url), {
      shares: keys,
      hold: () => false,
      signal: stop.signal,
      onEvent: ({ type }) => stop.abort(type),
    });
    expect(stop.signal.reason).toBe('opened');
  },
);
