import { type Deployment, deployments } from './deployments.ts';
import { type Failure, failures } from './failures.ts';
import type { Product } from './testbed.ts';

export type CallerName =
  | 'steady reads'
  | 'deadline reads'
  | 'cas writes'
  | 'idle session'
  | 'starting process';

/** One failure, and the deployments whose callers meet it at the same time. */
export interface Scenario {
  readonly failure: Failure;
  readonly deployments: readonly Deployment[];
  /** Default: all. */
  readonly callers?: readonly CallerName[];
}

/** A row in which a balancer or a server rules out the usual bound for a caller with a deadline. */
interface Limit {
  readonly deployment: Deployment;
  readonly failure: Failure;
  /** Default: both. */
  readonly product?: Product;
  readonly servedWithinMs: number;
  readonly reason: string;
}

const limits: readonly Limit[] = [];

/** Returns how soon after the cluster has a leader a caller with a 2 s deadline is served again. */
export function servedWithinMs(product: Product, deployment: Deployment, failure: Failure): number {
  const limit = limits.find(
    one => one.deployment === deployment && one.failure === failure && (one.product ?? product) === product,
  );
  return limit?.servedWithinMs ?? 3000;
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
  const where = deployments === allDeployments ? 'every deployment' : deployments.join(', ');
  return `callers survive ${failure} with ${where}`;
}
