import { describeScenarios } from '../failover/servers/describe-scenarios.ts';
import { allScenarios } from '../failover/table.ts';

// The first renewals are due from 60 percent of the TTL on, so they fall into the failure.
describeScenarios('failover in every deployment', allScenarios, { ttlMs: 40_000, failAfterMs: 23_500 });
