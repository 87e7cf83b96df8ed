import { describeScenarios } from '../failover/servers/describe-scenarios.ts';
import { allScenarios } from '../failover/table.ts';

// The first renewals are due from 60 percent of the TTL on, so they fall into the failure.
// They are retried for 15 s, and Vault behind a balancer can be without a leader for more than 10 s after a freeze.
describeScenarios('failover in every deployment', allScenarios, { ttlMs: 60_000, failAfterMs: 35_500 });
