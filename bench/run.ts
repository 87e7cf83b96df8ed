// npm run bench: everything that takes seconds. `npm run bench -- http fake` picks; those in `slow` take minutes
// and have to be named.
import { execSync, spawnSync } from 'node:child_process';
import { loadavg } from 'node:os';
import { fileURLToPath } from 'node:url';

const quick = [
  'size',
  'import',
  'startup',
  'reads',
  'system-cas',
  'http',
  'fake',
  'fake-adapters',
  'shamir',
  'bootstrap',
  'session',
  'survey',
  'audit-cluster',
  'prune',
  'lint-policy',
];
const slow = ['calls', 'snapshot-cli', 'bucket', 'open-snapshot', 'audit-log', 'failover', 'restore'];

const requested = process.argv.slice(2);
const unknown = requested.filter(name => ![...quick, ...slow].includes(name));
if (unknown.length > 0) {
  console.error(`no such bench: ${unknown.join(', ')}; there are ${[...quick, ...slow].join(', ')}`);
  process.exit(1);
}
// Most benchmarks load `dist/`, which may be missing or outdated.
execSync('npm run build', { stdio: ['ignore', 'ignore', 'inherit'] });
let broken = 0;
for (const name of requested.length > 0 ? requested : quick) {
  console.log(`\n== ${name} (Node ${process.version}, load ${loadavg()[0]?.toFixed(1)})`);
  const program = fileURLToPath(new URL(`./${name}.ts`, import.meta.url));
  const { status } = spawnSync(process.execPath, [...process.execArgv, program], { stdio: 'inherit' });
  if (status !== 0) broken += 1;
}
process.exitCode = broken === 0 ? 0 : 1;
