import { describeScenariosOnFakes } from './fake/describe-scenarios.ts';

// Which request a balancer sends to the failing node, and when a renewal is due, depends on the seed.
for (let seed = 1; seed <= 10; seed++) describeScenariosOnFakes(String(seed));
