// Adds up the totals that each test run appended to a file: `node .ci/summary.mjs FILE [FAILED_STEP...]`.
import { readFileSync } from 'node:fs';

const [file, ...failedSteps] = process.argv.slice(2);
const runs = readFileSync(file, 'utf8')
  .split('\n')
  .filter(Boolean)
  .map(line => JSON.parse(line));
const sum = key => runs.reduce((total, run) => total + run[key], 0);

for (const name of runs.flatMap(run => run.passedLater)) console.log(`passed on retry: ${name}`);
for (const name of [...runs.flatMap(run => run.failures), ...failedSteps]) console.log(`FAILED: ${name}`);

// A step that failed without a failed test, such as the linter, still counts as a failure.
const failed = Math.max(sum('failed'), failedSteps.length);
console.log(`${sum('passed')} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
