import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { inspections } from '../../contract/inspections.ts';
import { sources } from '../public-api.ts';
import { allGroups, allMethods } from './methods.ts';
import type { Change } from './sample-arguments.ts';
import {
  allExports,
  fieldsOf,
  has,
  isClient,
  isFunction,
  isSession,
  optionsOf,
  type Signature,
  signatureOf,
  takes,
  variantsOf,
} from './signatures.ts';
import { tryCall, verdict } from './try-call.ts';

const named = <One extends Signature>(all: readonly One[]): [string, One][] =>
  all.map(one => [one.name, one]);
const namesOf = (all: readonly Signature[]): string[] => all.map(({ name }) => name);

const handles = allExports.filter(({ result }) =>
  fieldsOf(result).some(({ name }) => name === 'close' || name === 'stop'),
);
const withClient = allExports.filter(
  ({ parameters: [first] }) => first && (isClient(first.type) || isSession(first.type)),
);

it("the convention tests discover the package's exports, long-running handles and client methods", () => {
  expect(namesOf(withClient)).toEqual(
    expect.arrayContaining(['transit', 'listFolder', 'LeaseSet', 'addNode', 'certificate']),
  );
  expect(namesOf(handles)).toEqual(
    expect.arrayContaining(['openSession', 'watchSecret', 'backupSchedule', 'keepUnsealed', 'watchCluster']),
  );
  expect(allGroups.map(({ name }) => name)).toEqual(
    expect.arrayContaining([
      'vault.nodes',
      'vault.kv',
      'vault.auth.token.roles',
      'sysKeys.rotate.root',
      'transit.keys',
    ]),
  );
  expect(namesOf(allMethods)).toEqual(
    expect.arrayContaining(['vault.kv.get', 'vault.auth.token.roles.list', 'transit.keys.rotate']),
  );
});

it.each(allGroups)('$name is the same object at each access', async ({ owner, from }) => {
  const group = await owner(new VaultClient({ address: 'http://vault.invalid' }));
  expect(from(group)).toBeTypeOf('object');
  expect(from(group)).toBe(from(group));
});

describe('the client argument', () => {
  it.each(named(withClient))('of %s may be a session', async (_, one) => {
    expect(one.parameters[0] && has(one.parameters[0].type, 'vault'), 'in its type').toBe(true);
    const byClient = await tryCall(one, {
      untilSent: true,
      change: ({ vault }) => ({ path: ['0'], value: vault }),
    });
    const bySession = await tryCall(one, { untilSent: true, change: value => ({ path: ['0'], value }) });
    if (bySession.sent.length === 0) expect(bySession.error).toBeUndefined();
    expect(String(bySession.error)).toBe(String(byClient.error));
  });

  it.each(named(withClient))('of %s is rejected if it is neither a client nor a session', async (_, one) => {
    for (const value of [undefined, {}, 'a string', Promise.resolve()])
      expect(
        verdict(await tryCall(one, { untilSent: true, change: { path: ['0'], value } }), 'session'),
      ).toBe('rejected');
  });
});

describe('NaN is rejected before any request', () => {
  // Servers keep no backup of recovery keys, so these always throw.
  const usable = allMethods.filter(({ name }) => !/[rR]ecovery\w*\.\w+Backup$/.test(name));
  const cases = [...allExports, ...usable].flatMap(one =>
    optionsOf(one)
      .filter(({ name, type }) => name.endsWith('Ms') && !isFunction(type))
      .map(({ name, path }) => [path.slice(1).join('.'), one.name, one, name, path] as const),
  );
  it.each(cases)('in the option %s of %s', async (_option, _of, one, name, path) => {
    expect(verdict(await tryCall(one, { untilSent: true, change: { path, value: Number.NaN } }), name)).toBe(
      'rejected',
    );
  });
});

describe('a long-running handle', () => {
  // A spool is a file, in which nothing happens.
  it.each(named(handles.filter(({ name }) => name !== 'spool')))(
    'from %s supports close(), await using, signal and onEvent',
    async (_, one) => {
      expect({
        signal: takes(one, 'signal'),
        onEvent: takes(one, 'onEvent'),
        close: has(one.result, 'close'),
        dispose: one.result.getProperties().some(({ name }) => name.startsWith('__@asyncDispose')),
      }).toEqual({ signal: true, onEvent: true, close: true, dispose: true });
      const { value, error } = await tryCall(one);
      expect(error).toBeUndefined();
      const handle = value as AsyncDisposable & { close(): unknown };
      await handle[Symbol.asyncDispose]();
      // Closing is idempotent.
      await handle.close();
    },
  );
});

it.each([
  ['onEvent', ['type', 'at']],
  ['onProgress', ['done']],
])('the argument type of every public %s callback has the fields %j', (callback, fields) => {
  const found = [...allExports, ...allMethods].flatMap(one =>
    optionsOf(one)
      .filter(({ name }) => name === callback)
      .flatMap(({ type }) => type.getCallSignatures().map(call => signatureOf(one.name, call))),
  );
  const isRight = ({ parameters: [first] }: Signature): boolean =>
    first !== undefined && variantsOf(first.type).every(variant => fields.every(name => has(variant, name)));
  expect(found.length).toBeGreaterThan(10);
  expect(namesOf(found.filter(one => !isRight(one)))).toEqual([]);
});

it('each function with a dry run has a row in the table of inspections', () => {
  const names = allExports.filter(one => takes(one, 'planOnly')).map(({ name }) => name);
  expect(names).toContain('upgradeCluster');
  expect(names.filter(name => !(name in inspections))).toEqual([]);
});

const withOption = (one: Signature, name: string, value: unknown): Change => ({
  path: [String(one.parameters.findLastIndex(({ type }) => has(type, 'signal'))), name],
  value,
});

const sending = allExports.filter(
  one => takes(one, 'signal') && (withClient.includes(one) || /\/src\/(?:seal|lifecycle)\//.test(one.file)),
);

it.each(named(sending))('an aborted signal keeps %s from sending a request', async (_, one) => {
  const outcome = await tryCall(one, {
    untilSent: true,
    change: withOption(one, 'signal', AbortSignal.abort()),
  });
  expect(outcome.sent).toEqual([]);
  if (outcome.error !== undefined) expect(outcome.error).toMatchObject({ code: 'ABORTED' });
});

/** A table may accept a key that the types do not declare, so the test of a surplus key does not cover these. */
describe.each(Object.entries({ planOnly: true, cas: 1, wrapTtl: '1h', token: 'other', namespace: 'team' }))(
  'the option %s, which would prevent a write or a leak,',
  (option, value) => {
    const others = [...sending, ...allMethods].filter(
      one => !takes(one, option) && one.name !== 'vault.request',
    );
    it.each(named(others))('is rejected by %s, which does not declare it', async (_, one) => {
      const outcome = await tryCall(one, { untilSent: true, change: withOption(one, option, value) });
      expect(verdict(outcome, option)).toBe('rejected');
    });
  },
);

it.each(named(allMethods.filter(one => takes(one, 'wrapTtl'))))('%s honours wrapTtl', async (_, method) => {
  expect((await tryCall(method, { change: withOption(method, 'wrapTtl', '1h') })).wrapped).toBe(true);
});

it('no source file has "export *"', () => {
  const isStar = (node: ts.Node): boolean =>
    ts.isExportDeclaration(node) && !(node.exportClause && ts.isNamedExports(node.exportClause));
  expect(sources.length).toBeGreaterThan(100);
  expect(sources.filter(({ statements }) => statements.some(isStar)).map(({ fileName }) => fileName)).toEqual(
    [],
  );
});
