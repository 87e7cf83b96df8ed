import { type Deployment, deployments } from './deployments.ts';
import { type Failure, failures } from './failures.ts';
import type { Product } from './testbed.ts';
import type { Budget } from './traffic.ts';

const usualCallers = [
  'steady reads',
  'deadline reads',
  'cas writes',
  'idle session',
  'starting process',
] as const;

export type CallerName = (typeof usualCallers)[number] | 'unsent calls';

/** One failure, and the deployments whose callers meet it at the same time. */
export interface Scenario {
  readonly failure: Failure;
  readonly deployments: readonly Deployment[];
  /** Default: all that apply. */
  readonly callers?: readonly CallerName[];
}

/** A row in which a balancer or a server rules out the usual bound for a caller with a deadline. */
interface Limit {
  readonly deployment: Deployment;
  readonly failure: Failure;
  readonly servedWithinMs: number;
  readonly reason: string;
}

/** HAProxy needs two health checks to time out: up to 1 s until each begins, and 1 s for each. */
const frozenNodeInPool =
  'the balancer keeps sending requests to a frozen node for up to 4 s, and each may use up its deadline';

const limits: readonly Limit[] = [
  {
    deployment: 'a balancer over all nodes',
    failure: 'a frozen standby',
    servedWithinMs: 7000,
    reason: frozenNodeInPool,
  },
  {
    deployment: 'a balancer over all nodes',
    failure: 'a standby whose address drops packets',
    servedWithinMs: 7000,
    reason:
      'the balancer keeps connecting to the address for up to 4 s, and its connect timeout uses up a deadline',
  },
  // An election takes at least 1 s of that time.
  {
    deployment: 'a balancer over all nodes',
    failure: 'a frozen leader',
    servedWithinMs: 6000,
    reason: frozenNodeInPool,
  },
  {
    deployment: 'a balancer over the active node',
    failure: 'a frozen leader',
    servedWithinMs: 6000,
    reason: frozenNodeInPool,
  },
];

/**
 * Until its health check notices, a balancer over the active node has only the sealed one. The client cannot tell
 * that from a single server that is sealed, for which it does not wait.
 */
const sealedInPool: readonly Failure[] = ['a seal', 'SIGTERM', 'SIGKILL and a restart'];

/** Returns for how long after the failure a read may fail with `SEALED`. */
export function sealedForMs(deployment: Deployment, failure: Failure): number {
  return deployment === 'a balancer over the active node' && sealedInPool.includes(failure) ? 2000 : 0;
}

/** Returns how soon after the cluster has a leader a caller with a 2 s deadline is served again. */
export function servedWithinMs(deployment: Deployment, failure: Failure): number {
  const limit = limits.find(one => one.deployment === deployment && one.failure === failure);
  return limit?.servedWithinMs ?? 3000;
}

/** Each waiting call polls while the cluster has no leader, so the budget grows with those calls and that time. */
export function budgetOf(caller: string, leaderMs: number): Budget {
  const calls = caller === 'cas writes' ? 4 : 1;
  const seconds = Math.ceil(leaderMs / 1000);
  return { requests: calls * (75 + 15 * seconds), connections: calls * (15 + 15 * seconds) };
}

export function callersOf(deployment: Deployment, failure: Failure): readonly CallerName[] {
  // A balancer accepts the request before it connects to a node, so its client cannot know that nothing was sent.
  const hangsInConnect = failure.endsWith('drops packets') && deployment.startsWith('nodes');
  return hangsInConnect ? [...usualCallers, 'unsent calls'] : usualCallers;
}

const allDeployments = Object.keys(deployments) as readonly Deployment[];

export const allFailures = Object.keys(failures) as readonly Failure[];

/** Every deployment with every failure. Deployments share a run, unless the callers of one can delay the election. */
export function allScenarios(product: Product): Scenario[] {
  const shared = allDeployments.filter(deployment => deployment !== 'a balancer over all nodes');
  return allFailures.flatMap((failure): Scenario[] =>
    product === 'vault' && failure === 'a frozen leader'
      ? [
          { failure, deployments: shared },
          { failure, deployments: ['a balancer over all nodes'] },
        ]
      : [{ failure, deployments: allDeployments }],
  );
}

export function titleOf({ failure, deployments }: Scenario): string {
  const where = deployments === allDeployments ? 'and without a load balancer' : deployments.join(', ');
  return `callers survive ${failure} with ${where}`;
}
