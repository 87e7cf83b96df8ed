import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { certificate } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';

const minute = 60_000;
const paths = { lease: 'database/creds/app', 'static role': 'database/static-creds/app' };
type Kind = keyof typeof paths | 'certificate';
type MoreHeaders = (clock: PausingClock) => object | Promise<object>;

/** The job "first" creates a handle for an hour, behind a gateway that takes a job's name as its credential. */
async function behindGateway(kind: Kind, moreHeaders: MoreHeaders = () => ({})) {
  const job = new AsyncLocalStorage<string>();
  onTestFinished(() => job.disable());
  const fake = createFakeVault({ seed: 1, now: () => Date.UTC(2030, 0, 1) });
  const clock = new PausingClock(fake);
  let [version, requests] = [0, 0];
  fake.stubEngine('database', ({ path }) => ({
    data: { username: 'app', password: String(version++), ttl: 3600 },
    ...(!path.includes('static') && { lease: { ttl: '1h', renewable: false } }),
  }));
  await fake.seed({
    mounts: { pki: 'pki' },
    writes: [
      { path: 'pki/root/generate/internal', data: { common_name: 'CA', key_type: 'ec' } },
      { path: 'pki/roles/app', data: { allow_any_name: true, key_type: 'ec', ttl: '1h' } },
    ],
  });
  const rejected = new Set<unknown>();
  const vault = new VaultClient({
    address: fake.url,
    token: fake.keys.root,
    clock,
    random: () => 0.9,
    // The name resembles that of a tracing header.
    headers: async () => ({ 'X-Trace-Token': job.getStore()!, ...(await moreHeaders(clock)) }),
    async fetch(url, init) {
      requests++;
      const isRejected = rejected.has(new Headers(init?.headers).get('X-Trace-Token'));
      return isRejected ? new Response('Unauthorized', { status: 401 }) : await fake.fetch(url, init);
    },
  });
  const handle = await job.run('first', () =>
    kind === 'certificate'
      ? certificate(vault, { role: 'app', request: { common_name: 'app' } })
      : new LeaseSet(vault).issue(paths[kind]),
  );
  const original = await handle.ready();

  /** Calls `ready`, and lets a second pass. */
  async function getsNewCredentials(name: string) {
    const result = job.run(name, () => handle.ready({ timeoutMs: 500 })).catch(() => original);
    await clock.advance(1000);
    return (await result) !== original;
  }
  async function requestsOfCalls(seconds: number) {
    const before = requests;
    for (let second = 0; second < seconds; second++) await getsNewCredentials('first');
    return requests - before;
  }
  return {
    fake,
    clock,
    job,
    handle,
    original,
    rejected,
    getsNewCredentials,
    requestsOfCalls,
    requests: () => requests,
  };
}

const kinds: Kind[] = ['lease', 'static role', 'certificate'];

describe.each(kinds)('ready() of a %s behind a gateway', { tags: 'heavy' }, kind => {
  async function denied(minutes: number, moreHeaders?: MoreHeaders) {
    const world = await behindGateway(kind, moreHeaders);
    world.rejected.add('first');
    await world.clock.advance(minutes * minute);
    await world.requestsOfCalls(20);
    return world;
  }

  it.each([
    ['the same headers', () => ({})],
    ['a new request ID each time', () => ({ 'X-Request-Id': crypto.randomUUID() })],
  ])('backs off under a 401, with %s', async (_, moreHeaders) => {
    const { requestsOfCalls } = await denied(52, moreHeaders);
    expect(await requestsOfCalls(120)).toBeLessThanOrEqual(16);
  });

  it.each<[string, MoreHeaders]>([
    ['no other header', () => ({})],
    ['request IDs', () => ({ 'X-Request-Id': crypto.randomUUID() })],
    ['a new signature each time', () => ({ 'X-Signature': crypto.randomUUID() })],
  ])('serves a job with another credential among denied calls, with %s', async (_, moreHeaders) => {
    const { getsNewCredentials } = await denied(52, moreHeaders);
    expect([await getsNewCredentials('first'), await getsNewCredentials('second')]).toEqual([false, true]);
  });

  it('serves a job just after a denied call, and after an aborted call of its own', async () => {
    const { clock, job, handle, getsNewCredentials } = await denied(52);
    await Promise.allSettled([job.run('second', () => handle.ready({ signal: AbortSignal.abort() }))]);
    await clock.advance(0);
    await job.run('first', () => handle.ready());
    expect(await getsNewCredentials('second')).toBe(true);
  });

  it('serves a job whose headers are too slow to compare', async () => {
    let isSlow = false;
    const { getsNewCredentials } = await denied(52, clock =>
      isSlow ? new Promise(resolve => clock.schedule(150, () => resolve({}))) : {},
    );
    isSlow = true;
    expect(await getsNewCredentials('second')).toBe(true);
  });

  it('returns the last credentials if the headers function throws', async () => {
    const moreHeaders = vi.fn(() => ({}));
    const { handle, original } = await denied(52, moreHeaders);
    moreHeaders.mockClear().mockRejectedValue(new Error('outside of a job'));
    expect(await handle.ready()).toBe(original);
    expect(moreHeaders).toHaveBeenCalledOnce();
  });

  it('serves a caller without working credentials as soon as the gateway recovers', async () => {
    const { rejected, getsNewCredentials } = await denied(61);
    rejected.clear();
    expect(await getsNewCredentials('first')).toBe(true);
  });

  it("does not resend a request with a caller's headers if they equal the creator's", async () => {
    const { requestsOfCalls } = await denied(61);
    expect(await requestsOfCalls(120)).toBeLessThanOrEqual(140);
  });

  it("backs off if the client's own token has ended, which no headers can replace", async () => {
    const { fake, clock, requestsOfCalls } = await behindGateway(kind);
    await new VaultClient(fake.clientOptions).auth.token.revokeSelf();
    await clock.advance(61 * minute);
    await requestsOfCalls(20);
    expect(await requestsOfCalls(120)).toBeLessThanOrEqual(20);
  });
});

it("reissue() of a lease backs off under a gateway's 401, except for a job with another credential", async () => {
  const { clock, job, handle, original, rejected, requests } = await behindGateway('lease');
  if (!('reissue' in handle)) throw new Error('not a lease');
  await clock.advance(minute);
  rejected.add('first');
  for (let second = 0; second < 110; second++) {
    job.run('first', () => handle.reissue());
    await clock.advance(1000);
  }
  expect(requests()).toBeLessThanOrEqual(30);
  job.run('second', () => handle.reissue());
  await clock.advance(0);
  expect(handle.data).not.toBe(original);
});
