/** Runs the contract tests of the last release against `dist/`, on the default fake, in a project of their own. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import ts from 'typescript';
import { expect, onTestFinished, test } from 'vitest';
import { heavy } from '../../support/heavy-tag.ts';
import { notRun } from '../../support/needs-program.ts';
import { lastRelease, root, writeFiles } from '../releases.ts';
import { contractTestsOf } from './collect.ts';
import { changedFields, corrections, indirectWording, replacements } from './corrections.ts';
import type { Results } from './results-reporter.ts';
import { wordingFields } from './wording.ts';

const config = {
  include: ['test/contract/*.contract.ts'],
  setupFiles: [join(root, 'test/support/property-seed.ts'), 'test/contract/setup.ts'],
  reporters: ['default', join(import.meta.dirname, 'results-reporter.ts')],
  provide: { target: 'fake-openbao-2.7', entry: 'leader' },
  tags: [heavy],
  isolate: false,
  maxWorkers: 2,
  testTimeout: 120_000,
  hookTimeout: 120_000,
};

test(`the contract tests of ${lastRelease} pass, except for the corrected results`, async ({
  signal,
  skip,
}) => {
  const project = mkdtempSync(join(tmpdir(), 'last-release-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  install(project);

  const results = join(project, 'results.json');
  const env = { ...process.env, NO_COLOR: '1' };
  const output = await new Promise<string>(resolve => {
    const options = { cwd: project, env, signal, maxBuffer: 2 ** 28 };
    execFile(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], options, (_, out, err) =>
      resolve(out + err),
    );
  });
  expect(existsSync(results), output).toBe(true);
  const { passed, failures, missing }: Results = JSON.parse(readFileSync(results, 'utf8'));

  const explains = ({ test, failsWith }: (typeof corrections)[number], failure: string): boolean =>
    (typeof test === 'string' ? failure.includes(`/${test}: `) : test.test(failure)) &&
    failure.includes(failsWith);
  const broken = failures.filter(failure => !corrections.some(entry => explains(entry, failure)));
  const obsolete = corrections.filter(entry => !failures.some(failure => explains(entry, failure)));
  expect({ broken, obsolete }, output.slice(output.indexOf('⎯ Failed'))).toEqual({
    broken: [],
    obsolete: [],
  });
  expect(passed).toBeGreaterThan(750);
  if (missing.length > 0) notRun({ skip }, missing.join(', '));
});

test(`the changelog tells users of each correction since ${lastRelease}`, () => {
  const [newer = ''] = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(`\n## ${lastRelease} `);
  const unlisted = [...corrections, ...changedFields, ...replacements].filter(
    ({ changelog }) => changelog !== false && !newer.replaceAll(/\s+/g, ' ').includes(changelog),
  );
  expect(unlisted).toEqual([]);
});

function install(project: string): void {
  const kept = { ...contractTestsOf(lastRelease) };
  for (const { file, from, to } of replacements) {
    expect(from.test(kept[file] ?? ''), `${file} has ${from}`).toBe(true);
    kept[file] = kept[file]!.replace(from, to);
  }
  const files = Object.entries(kept);
  writeFiles(project, {
    ...Object.fromEntries(files.map(([path, text]) => [path, withoutWording(path, text)])),
    'package.json': '{ "type": "module" }',
    'vitest.config.js': `export default ${JSON.stringify({ test: config })};`,
  });
  for (const name of ['package.json', 'dist'])
    cpSync(join(root, name), join(project, 'node_modules/@org/vault-lifecycle', name), { recursive: true });
  for (const name of ['vitest', 'esbuild', 'fast-check', 'zod'])
    symlinkSync(join(root, 'node_modules', name), join(project, 'node_modules', name));
}

/** Puts `expectWording` in the place of `expect` in each assertion that mentions wording. */
function withoutWording(path: string, text: string): string {
  if (!/^test\/.*\.ts$/.test(path)) return text;
  const fields = wordingFields.join('|');
  const direct = new RegExp(`\\.(?:${fields}|toThrow)\\b|\\b(?:${fields})\\b(?!\\.\\w)`);
  const callees: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && /^expect(?:\.soft)?$/.test(node.expression.getText())) {
      const assertion = ts.findAncestor(node.parent, ts.isCallExpression)?.getText() ?? '';
      if (direct.test(assertion) || indirectWording[basename(path)]?.test(assertion))
        callees.unshift(node.expression);
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true));
  const replaced = callees.reduce(
    (all, callee) => `${all.slice(0, callee.getStart())}expectWording${all.slice(callee.end)}`,
    text,
  );
  return `import { expectWording } from ${JSON.stringify(join(import.meta.dirname, 'wording.ts'))}; ${replaced}`;
}
