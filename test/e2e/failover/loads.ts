import { dataOf, until } from './cluster-state.ts';
import type { Roles } from './deployments.ts';
import { callHeader, forbidsForwarding, isForwarded, type RequestHead } from './requests.ts';
import type { Product, Testbed, TestbedNode } from './testbed.ts';
import type { Timeline } from './timeline.ts';

/** For how long callers begin new calls under a load. The load lasts until they have finished. */
export const loadMs = 30_000;

/** A request on its way to a node. */
interface Hop extends Roles {
  readonly product: Product;
  readonly node: TestbedNode | undefined;
  readonly request: RequestHead;
}

/** A condition that resembles a failure, although every node works and the leader stays. */
export interface Load {
  readonly name: string;
  /** The longest that it delays one request. Deadlines are somewhat above this. */
  readonly slownessMs: number;
  delayMs?(hop: Hop): number;
  /** Whatever this does affects every client of the testbed. */
  inject?(roles: Roles, testbed: Testbed, timeline: Timeline): Promise<unknown>;
  remove?(roles: Roles): Promise<unknown>;
}

type Slowness = (slownessMs: number) => Load;

function slow(what: string, isSlow: (hop: Hop) => boolean): Slowness {
  return slownessMs => ({
    name: `${what} (${slownessMs / 1000} s)`,
    slownessMs,
    delayMs: hop => (isSlow(hop) ? slownessMs : 0),
  });
}

/** A standby that only redirects a call does not process it. */
function processesCall({ node, leader, request }: Hop): boolean {
  return callHeader in request.headers && (node === leader || !forbidsForwarding(request));
}

export const slowLeader: Slowness = slow(
  'a slow leader',
  ({ node, leader, product, request }) => node === leader || isForwarded(product, request),
);
export const slowStandby: Slowness = slow('a slow standby', ({ node, standby }) => node === standby);
export const slowLink: Slowness = slow('a slow link', () => true);
export const slowOperation: Load = slow('an operation that is slow by nature', processesCall)(12_000);

/** 256 connections need 40 s for it. That outlasts the token, but stays below the timeout of a request. */
export const backlog: Load = slow('a backlog of 5,000 slow calls', processesCall)(2000);

export const blockedEventLoop: Load = {
  name: 'a blocked event loop (3 s)',
  slownessMs: 3200,
  // This keeps requests and probes in flight until the block begins.
  delayMs: () => 200,
  async inject(_, testbed, timeline) {
    for (let atMs = 100; atMs < loadMs; atMs += 6000) {
      await timeline.at(atMs);
      testbed.blockEventLoop(3000);
    }
  },
};

function quota(name: string, limitedPath: string, rule: object, exemptPaths: readonly string[]): Load {
  const path = 'sys/quotas/rate-limit/matrix';
  const rate_limit_exempt_paths = ['sys/health', 'sys/seal-status', 'sys/unseal', ...exemptPaths];
  return {
    name,
    slownessMs: 1000,
    async inject({ leader }, testbed) {
      await dataOf(leader, 'POST', 'sys/quotas/config', { rate_limit_exempt_paths });
      await dataOf(leader, 'POST', path, rule);
      const isLimited = async (): Promise<boolean> =>
        (await leader.request('GET', limitedPath)).status === 429;
      await until(testbed, `${limitedPath} is rate-limited`, isLimited, 0);
    },
    remove: ({ leader }) => dataOf(leader, 'DELETE', path),
  };
}

export const rateLimit: Load = quota('a rate limit', 'secret/data/app', { path: 'secret/', rate: 25 }, []);

/** The callers' own paths are exempt, so that nothing excuses a failed call. */
export const probeRateLimit: Load = {
  ...quota('a rate limit on sys/leader', 'sys/leader', { rate: 1, interval: '1h' }, [
    'secret/*',
    'auth/*',
    'database/*',
    'sys/leases/*',
    'sys/quotas/*',
  ]),
  // A client probes only when a call is overdue.
  delayMs: hop => (processesCall(hop) ? 1000 : 0),
};
