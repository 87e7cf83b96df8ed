// Lints policies of 5,000 and 15,000 blocks, in the shapes that are slow if blocks are compared pairwise.
import { lintPolicy } from '../src/policy/index.ts';

type Shape = (index: number) => readonly [path: string, capability: string];

const shapes: Readonly<Record<string, Shape>> = {
  'no wildcards': n => [`secret/data/app${n}`, 'read'],
  '+ in a third, deny in a tenth': n => [
    `secret/data/${n % 3 ? 'team' : '+'}/app${n}/*`,
    n % 10 ? 'read' : 'deny',
  ],
  '+ first in each deny': n => (n % 2 ? [`kv${n}/+/app`, 'read'] : [`+/data/key${n}`, 'deny']),
  'globs with a shared prefix': n => [`secret/data/app-${n}*`, n % 2 ? 'read' : 'deny'],
  'each deny overrides each grant': n => (n % 2 ? [`kv/+/app${n}`, 'read'] : [`kv/team${n}/*`, 'deny']),
  'each grant overrides each deny': n => (n % 2 ? [`kv/+/app${n}`, 'deny'] : [`kv/team${n}/*`, 'read']),
  'lists of folders': n => [`secret/metadata/app${n}/*`, 'list'],
  'one path, repeated': () => ['auth/approle/role/app', 'update'],
  'one deny, repeated, with exceptions': n => (n % 2 ? [`kv/app${n}/*`, 'read'] : ['kv/*', 'deny']),
};
const counts = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [5000, 15_000];

function cpuMsOf(shape: Shape, length: number): number {
  const text = Array.from({ length }, (_, index) => shape(index))
    .map(([path, capability]) => `path "${path}" { capabilities = ["${capability}"] }`)
    .join('\n');
  const before = process.cpuUsage();
  if (lintPolicy(text).some(({ rule }) => rule === 'incomplete')) throw new Error('the check was incomplete');
  const { user, system } = process.cpuUsage(before);
  return Math.round((user + system) / 1000);
}

const rows: object[] = [];
for (const [policy, shape] of Object.entries(shapes)) {
  // The first call would also measure the compiler.
  cpuMsOf(shape, 500);
  rows.push({
    policy,
    ...Object.fromEntries(counts.map(count => [`CPU ms, ${count}`, cpuMsOf(shape, count)])),
  });
}
console.table(rows);
