import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { allChecks } from '../../../../src/lifecycle/survey/audit-cluster.ts';

const folder = new URL('../../../e2e/long/', import.meta.url);
const testTitle = /^ +it\(\s*'[^']+'/gm;
/** A row of a table of faults: the ids, then the fault in words. */
const faultRow = /^ {2}\[\s*'[A-Z\d -]+',(?=\s+['"])/gm;

it('every check of auditCluster has a test that reproduces its misconfiguration on a real server', () => {
  const named = readdirSync(folder)
    .filter(name => /^findings-.+\.test\.ts$/.test(name))
    .map(name => readFileSync(new URL(name, folder), 'utf8'))
    .flatMap(source => [testTitle, faultRow].flatMap(pattern => source.match(pattern) ?? []))
    .flatMap(title => title.match(/\b[A-Z]{3,4}-\d+/g) ?? []);
  expect(new Set(named)).toEqual(new Set(allChecks().map(({ id }) => id)));
});
