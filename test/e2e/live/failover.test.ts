import { describeScenarios } from '../failover/servers/describe-scenarios.ts';
import type { CallerName, Scenario } from '../failover/table.ts';

/** A session takes a whole TTL to judge, so only one scenario here has it. */
const requests: readonly CallerName[] = ['steady reads', 'deadline reads', 'cas writes', 'starting process'];

const scenarios: readonly Scenario[] = [
  {
    failure: 'a frozen leader',
    deployments: ['nodes by api_addr'],
    callers: ['deadline reads', 'idle session'],
  },
  { failure: 'SIGKILL', deployments: ['nodes by other names'], callers: requests },
  { failure: 'SIGKILL and a restart', deployments: ['nodes by api_addr'], callers: requests },
  {
    failure: 'a broken forwarding link',
    deployments: ['nodes by api_addr', 'a balancer over all nodes'],
    callers: ['cas writes'],
  },
];

// The election is over before the first renewals, even on a busy machine, but the frozen node is still silent.
describeScenarios('failover', () => scenarios, { ttlMs: 25_000, failAfterMs: 2500 });
