/** Rejects a release that is not ready: `npx tsx scripts/release/check.ts v1.2.3 owner/name`, in the checkout. */
import { readdirSync, readFileSync } from 'node:fs';
import { problemsOf } from './problems.ts';
import { readPublishedFiles } from './published-files.ts';

const [tag, repository] = process.argv.slice(2);
if (tag === undefined || repository === undefined) {
  console.error('usage: check.ts TAG OWNER/NAME');
  process.exit(2);
}
const problems = problemsOf({
  tag,
  repository,
  manifest: JSON.parse(readFileSync('package.json', 'utf8')),
  changelog: readFileSync('CHANGELOG.md', 'utf8'),
  promised: readdirSync('test/compat'),
  shipped: readPublishedFiles(),
});
console.log(problems.length === 0 ? `${tag} is ready` : problems.join('\n'));
process.exitCode = problems.length === 0 ? 0 : 1;
