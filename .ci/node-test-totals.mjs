// A reporter for node:test that appends the totals of its run to the file that summary.mjs adds up.
import { appendFileSync } from 'node:fs';

export default async function* report(events) {
  const totals = { passed: 0, failed: 0, failures: [], passedLater: [] };
  for await (const { type, data } of events) {
    const isTest = data?.details?.type !== 'suite';
    if (type === 'test:pass' && isTest && !data.skip && !data.todo) totals.passed++;
    // A suite also fails when one of its tests does, which is counted already.
    if (type !== 'test:fail' || data.details.error.failureType === 'subtestsFailed') continue;
    totals.failed++;
    totals.failures.push(`${data.name}: ${data.details.error.message.split('\n', 1)[0]}`);
  }
  const file = process.env.VAULT_LIFECYCLE_TOTALS;
  if (file) appendFileSync(file, `${JSON.stringify(totals)}\n`);
  yield '';
}
