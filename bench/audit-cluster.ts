// The time of `auditCluster` for 200 and 2,000 AppRoles: npx tsx bench/audit-cluster.ts
import { runPlain } from './run-plain.ts';

console.table(await runPlain('audit-cluster-program.ts'));
