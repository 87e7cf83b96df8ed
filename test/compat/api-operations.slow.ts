import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readDefaultTypes } from '../../scripts/api/api-files.ts';
import { partsOf } from '../../scripts/api/operation.ts';
import { errorsOf } from '../package/snippets.ts';
import { importable } from './comparable.ts';
import type { Declarations } from './public-api.ts';
import { readKept, writeFiles } from './releases.ts';

/** Returns a compiler error for each operation that a program of 0.8.0 could no longer call, read or mock. */
function brokenOperations(names: readonly string[], options: string): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'declarations-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, readKept<Declarations>('0.8.0', 'declarations').files);
  const checks = names.map(name => {
    const { engine, verb, path } = partsOf(name);
    const [before, now] = ['Old', 'New'].map(side => `${side}.Engines['${engine}']['${verb}']['${path}']`);
    return `
      (): Kept<${before}, ${now}> => '${name}';
      (calls: New.EngineApi<'${engine}'>, rest: Old.OperationArguments<${before}>):
        Promise<Old.OperationAnswer<${before}['gives']>> => calls.${verb}('${path}', ...rest);`;
  });
  const given = `
    import type * as Old from ${importable(join(folder, 'api/index.d.cts'))};
    import type * as New from '@org/vault-lifecycle/api';
    declare module '@org/vault-lifecycle/api' { interface TypeOptions { ${options} } }
    type Kept<A extends Old.Operation, B extends New.Operation> =
      [A, B, keyof A['takes'], keyof A['gives']] extends [B, A, keyof B['takes'], keyof B['gives']] ? string : 'kept';`;
  return errorsOf([{ place: '0.8.0', given, code: checks.join('') }]);
}

test('without exact, each operation of api() keeps the request and response types of 0.8.0', () => {
  const names = Object.keys(readDefaultTypes());
  expect(names).toHaveLength(1224);
  expect(brokenOperations(names, '')).toEqual([]);
});

test('the comparison with 0.8.0 notices a response that has become nullable', () => {
  expect(brokenOperations(['identity write entity'], 'exact: true')[0]).toContain('identity write entity');
});
