import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  type Transport,
  type TransportRequest,
  type TransportResponse,
  TransportTimeout,
} from '../../../src/http/transport.ts';
import { bootstrapCluster, revokeRootToken, withRootToken } from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { heavyUnless } from '../../support/heavy-tag.ts';
import { responseOf } from '../../support/response-of.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

const after = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms));

async function finish<Value>(work: Promise<Value>): Promise<Value> {
  let isSettled = false;
  const settled = work.finally(() => (isSettled = true));
  settled.catch(() => {});
  while (!isSettled) await vi.advanceTimersByTimeAsync(500);
  return await settled;
}

function untilAborted({ signal, timeoutMs = 60_000 }: TransportRequest): Promise<never> {
  return new Promise((_, reject) => {
    const onAbort = (): void => reject(signal?.reason);
    signal?.addEventListener('abort', onAbort);
    setTimeout(() => {
      signal?.removeEventListener('abort', onAbort);
      reject(new TransportTimeout(timeoutMs, false));
    }, timeoutMs);
  });
}

interface Server {
  /** The server revokes one other token each second, and the root token last, even if the client has disconnected. */
  readonly children?: number;
  readonly stallsAfter?: number;
  readonly lostRequests?: number;
  readonly gatewayTimeoutMs?: number;
  /** Each listing of tokens finds one fewer or one more, as on a cluster that is in use. */
  readonly isBusy?: boolean;
  /** Each listing finds two more tokens, or one fewer, that have nothing to do with the root token. */
  readonly others?: 'log in' | 'expire';
  /** A request takes this long to reach the server, and is lost if the client disconnects before that. */
  readonly arrivesAfterMs?: number;
  readonly listing?: 'is denied' | 'hangs';
}

async function slowServer(server: Server) {
  const { children = 0, stallsAfter, lostRequests = 0, gatewayTimeoutMs, isBusy } = server;
  const { others, arrivesAfterMs, listing } = server;
  const { fake, shares, token, connect } = unsealedCluster({ nodes: 1 });
  const direct = connect({ token });
  const { client_token } = await direct.auth.token.create({ policies: ['root'] }, { orphan: true });
  const admin = direct.withToken(client_token);
  await admin.sys.policies.write('admin', 'path "*" { capabilities = ["create", "read", "update", "sudo"] }');
  const heir = await admin.auth.token.create({ policies: ['admin'] }, { orphan: true });
  const create = async (): Promise<string> => (await admin.auth.token.create()).accessor;
  const left = await Promise.all(Array.from({ length: children }, create));
  const expiring = await Promise.all(Array.from({ length: others === 'expire' ? 40 : 0 }, create));
  const sentAtMs: number[] = [];
  let visitor: string | undefined;
  const revoke = async (request: TransportRequest): Promise<TransportResponse> => {
    while (left.length > 0) {
      if (children - left.length === stallsAfter) await new Promise(() => {});
      await after(1000);
      await admin.auth.token.revokeAccessor(left.pop() as string);
    }
    return await fake.transport({ ...request, signal: undefined });
  };
  const transport: Transport = async request => {
    if (isBusy && request.path.includes('/accessors'))
      visitor = visitor ? void (await admin.auth.token.revokeAccessor(visitor)) : await create();
    if (request.path.includes('/accessors') && sentAtMs.length > 0) {
      if (listing)
        return listing === 'hangs' ? await untilAborted(request) : responseOf(403, '{"errors":[]}');
      if (others === 'log in') await Promise.all([create(), create()]);
      if (expiring.length > 0) await admin.auth.token.revokeAccessor(expiring.pop() as string);
    }
    if (!request.path.endsWith('/revoke-self')) return await fake.transport(request);
    if (sentAtMs.push(performance.now()) <= lostRequests) return await untilAborted(request);
    if (arrivesAfterMs) await Promise.race([after(arrivesAfterMs), untilAborted(request)]);
    const gateway = gatewayTimeoutMs ? [after(gatewayTimeoutMs).then(() => responseOf(504, '<html>'))] : [];
    return await Promise.race([revoke(request), untilAborted(request), ...gateway]);
  };
  const root = new VaultClient({ address: fake.node('node1').url, transport, token, timeoutMs: 120_000 });
  return { root, token, shares, left, sentAtMs, successor: root.withToken(heir.client_token) };
}

type Site = Awaited<ReturnType<typeof slowServer>>;
type Progress = { readonly step?: string; readonly problem?: string };
type Options = { signal?: AbortSignal; timeoutMs?: number; onProgress?: (progress: Progress) => void };

const bootstrap = ({ root, token }: Site, plan: object, options: Options): Promise<unknown> =>
  bootstrapCluster(
    [{ id: 'node1', vault: root.withToken(undefined) }],
    { init: { secret_shares: 5, secret_threshold: 3 }, onKeys() {}, revokeRootToken: true, ...plan },
    { token, ...options },
  );

const gaps = ({ sentAtMs }: Site): number[] => sentAtMs.slice(1).map((at, i) => at - (sentAtMs[i] as number));

const procedures: Record<string, (site: Site, options: Options) => Promise<unknown>> = {
  revokeRootToken: ({ root, successor }, options) => revokeRootToken(root, { successor }, options),
  withRootToken: ({ root, shares }, options) => withRootToken(root, shares, async () => 'made', options),
  'a bootstrap with "admin"': (site, options) => bootstrap(site, { admin: () => site.successor }, options),
  'a bootstrap without "admin"': (site, options) => bootstrap(site, { configure() {} }, options),
};

describe.each(Object.entries(procedures))('%s', (name, procedure) => {
  it.each<[string, Server]>([
    ['for longer than its timeouts', { children: 80 }],
    ['after a gateway has ended the request', { children: 40, gatewayTimeoutMs: 3000 }],
  ])(
    'waits while the server revokes tokens %s, and seldom resends',
    heavyUnless(name === 'revokeRootToken'),
    async (_, server) => {
      const site = await slowServer(server);
      const reports: Progress[] = [];
      const onProgress = (progress: Progress): unknown => site.sentAtMs.length > 0 && reports.push(progress);
      await finish(procedure(site, { onProgress, timeoutMs: 60_000 }));
      expect(site.left).toEqual([]);
      expect(Math.min(...gaps(site))).toBeGreaterThanOrEqual(30_000);
      expect(reports.length).toBeGreaterThan(5);
      expect(reports.filter(({ problem }) => problem !== undefined)).toEqual([]);
      expect(reports.every(({ step = 'revoke-root' }) => step === 'revoke-root')).toBe(true);
    },
  );

  it.each([false, true])('resends a lost request (other tokens come and go: %s)', async isBusy => {
    const site = await slowServer({ lostRequests: 1, isBusy });
    await finish(procedure(site, {}));
    const [first = 0, second = Number.NaN] = site.sentAtMs;
    expect(second - first).toBeLessThanOrEqual(isBusy ? 15_000 : 5500);
  });

  it.each<[string, Server, number]>([
    ['unrelated tokens expire', { others: 'expire' }, 31_000],
    ['the list of tokens hangs', { listing: 'hangs' }, 5500],
  ])('resends a lost request while %s', async (_, server, withinMs) => {
    const site = await slowServer({ lostRequests: 1, ...server });
    await finish(procedure(site, {}));
    expect(gaps(site)[0]).toBeLessThanOrEqual(withinMs);
  });

  it('lets a slow request arrive if it cannot count the tokens', async () => {
    const site = await slowServer({ arrivesAfterMs: 4500, listing: 'is denied' });
    await finish(procedure(site, {}));
    expect(site.sentAtMs).toHaveLength(1);
  });

  it('seldom resends while logins hide the progress, and does not claim to know the outcome', async () => {
    const site = await slowServer({ children: 1, stallsAfter: 0, others: 'log in' });
    const error = await finish(failure(procedure(site, { timeoutMs: 90_000 })));
    expect(error.message).toContain('may still be valid');
    expect(Math.min(...gaps(site))).toBeGreaterThan(10_000);
    expect(site.sentAtMs.length).toBeLessThan(6);
  });

  it('gives up timeoutMs after the last progress, and says that the revocation goes on', async () => {
    const site = await slowServer({ children: 30, stallsAfter: 20 });
    const error = await finish(failure(procedure(site, { timeoutMs: 90_000 })));
    expect(error).toMatchObject({ code: 'NOT_CONVERGED', message: expect.stringContaining('goes on') });
    expect(performance.now() - (site.sentAtMs[0] as number)).toBeGreaterThan(105_000);
  });
});

it.each(Object.entries(procedures).filter(([name]) => name !== 'withRootToken'))(
  '%s stops waiting at an abort, and says that the revocation goes on',
  async (_, procedure) => {
    const site = await slowServer({ children: 40 });
    const stop = new AbortController();
    setTimeout(() => stop.abort(), 20_000);
    const error = await finish(failure(procedure(site, { signal: stop.signal })));
    expect(error).toMatchObject({ code: 'ABORTED', message: expect.stringContaining('goes on') });
    expect(error.message).toContain('may still be valid');
    expect(site.left).not.toEqual([]);
  },
);

it.each([6000, 100_000])(
  'a bootstrap without "admin" gives a request of %i ms the timeout of its client',
  async arrivesAfterMs => {
    const site = await slowServer({ arrivesAfterMs });
    const report = await finish(bootstrap(site, { configure() {} }, { timeoutMs: 60_000 }));
    expect(report).toMatchObject({ rootTokenRevoked: true });
  },
);

it('revokeRootToken finishes an ordinary revocation after an abort that follows its checks', async () => {
  const { root, successor } = await slowServer({ arrivesAfterMs: 4000 });
  const stop = new AbortController();
  const { self } = successor.sys.capabilities;
  vi.spyOn(successor.sys.capabilities, 'self').mockImplementationOnce((...args) =>
    self.apply(successor.sys.capabilities, args).finally(() => stop.abort()),
  );
  await finish(revokeRootToken(root, { successor, signal: stop.signal }));
  expect(stop.signal.aborted).toBe(true);
  expect((await failure(root.auth.token.lookupSelf())).code).toBe('PERMISSION_DENIED');
});

describe('withRootToken', () => {
  it("returns the job's result after an abort during the revocation", async () => {
    const { root, shares, left } = await slowServer({ children: 40 });
    const stop = new AbortController();
    setTimeout(() => stop.abort(), 20_000);
    expect(await finish(withRootToken(root, shares, async () => 'made', { signal: stop.signal }))).toBe(
      'made',
    );
    expect(left).toEqual([]);
  });

  it("has the job's result in its error, where no log shows it", async () => {
    const { root, shares } = await slowServer({ lostRequests: Number.POSITIVE_INFINITY });
    const error = await finish(failure(withRootToken(root, shares, async () => 'a new secret ID')));
    expect(error).toMatchObject({ code: 'NOT_CONVERGED' });
    expect('result' in error && error.result).toBe('a new secret ID');
    expect(inspect(error) + JSON.stringify(error)).not.toContain('a new secret ID');
  });

  it('resends a lost request even after an abort, because nobody else has the token', async () => {
    const { root, shares, sentAtMs } = await slowServer({ lostRequests: 2 });
    const stop = new AbortController();
    await finish(withRootToken(root, shares, async () => stop.abort(), { signal: stop.signal }));
    expect(sentAtMs).toHaveLength(3);
  });
});
