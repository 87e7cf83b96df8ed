import { describeScenariosOnFakes } from './fake/describe-scenarios.ts';

// Which request a balancer sends to the failing node, and when a renewal is due, depends on the seed.
for (let seed = 2; seed <= 11; seed++) describeScenariosOnFakes(String(seed));
