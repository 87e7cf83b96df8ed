/** Rejects a release that is not ready: `npx tsx scripts/release/check.ts v1.2.3 owner/name`, in the checkout. */
import { execSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { problemsOf } from './problems.ts';

const [tag, repository] = process.argv.slice(2);
if (tag === undefined || repository === undefined) {
  console.error('usage: check.ts TAG OWNER/NAME');
  process.exit(2);
}
// Some versions of npm run `prepare` in spite of `--ignore-scripts`. Its output must stay out of the JSON.
const listing = execSync('npm pack --dry-run --json --ignore-scripts --foreground-scripts=false').toString();
const [{ files }] = Object.values(JSON.parse(listing)) as [
  { readonly files: readonly { readonly path: string }[] },
];
const problems = problemsOf({
  tag,
  repository,
  manifest: JSON.parse(readFileSync('package.json', 'utf8')),
  changelog: readFileSync('CHANGELOG.md', 'utf8'),
  promised: readdirSync('test/compat'),
  shipped: Object.fromEntries(files.map(({ path }) => [path, readFileSync(path, 'utf8')])),
});
console.log(problems.length === 0 ? `${tag} is ready` : problems.join('\n'));
process.exitCode = problems.length === 0 ? 0 : 1;
