import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { inspections } from '../../contract/inspections.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { sources } from '../public-api.ts';
import { allGroups, allMethods } from './methods.ts';
import type { Change } from './sample-arguments.ts';
import {
  allExports,
  checker,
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
import { type Callee, isRejected, tryCall, verdict } from './try-call.ts';

allowWarnings(/"(?:planOnly|cas)" has no effect; the options are/);

const named = <One extends Signature>(all: readonly One[]): [string, One][] =>
  all.map(one => [one.name, one]);
const namesOf = (all: readonly Signature[]): string[] => all.map(({ name }) => name);

const handles = allExports.filter(({ result }) =>
  fieldsOf(result).some(({ name }) => name === 'close' || name === 'stop'),
);
/** Classes such as `Sys` come from a client or a function. Programs construct only the long-running ones. */
const called = allExports.filter(one => !one.isClass || handles.includes(one));
const withClient = called.filter(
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
  const cases = [...allExports, ...allMethods].flatMap(one =>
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

describe('an option that prevents a write or a leak is never silently ignored', () => {
  const placeOfOptions = ({ parameters }: Callee): string =>
    String(parameters.findLastIndex(({ type }) => has(type, 'timeoutMs')));

  /**
   * These functions change nothing, so they need no dry run. Every other procedure must honour or reject `planOnly`.
   */
  const harmless = /^(?:assert|find|list|load|read|survey|verify|watch)/;
  const procedures = called.filter(
    one =>
      (/\/src\/(?:seal|lifecycle)\//.test(one.file) ||
        (withClient.includes(one) && !handles.includes(one))) &&
      (takes(one, 'signal') || one.name === 'pruneBackups') &&
      !harmless.test(one.name),
  );
  const places = procedures.flatMap(one =>
    one.parameters.flatMap(({ name, type }, index) =>
      (/^(?:options|plan|join|change|request|retention)$/.test(name) || has(type, 'signal')) &&
      !has(type, 'planOnly')
        ? [[name, one.name, one, String(index)] as const]
        : [],
    ),
  );
  it.each(places)('planOnly is rejected in the "%s" parameter of %s', async (_place, _of, one, index) => {
    const outcome = await tryCall(one, {
      untilSent: true,
      change: { path: [index, 'planOnly'], value: true },
    });
    expect(verdict(outcome, 'planOnly')).toBe('rejected');
  });

  it('each function with a dry run has a row in the table of inspections', () => {
    const names = allExports.filter(one => takes(one, 'planOnly')).map(({ name }) => name);
    expect(names).toContain('upgradeCluster');
    expect(names.filter(name => !(name in inspections))).toEqual([]);
  });

  /** The last argument of these is a required request object, so a caller may well pass options after it. */
  const withoutOptions = procedures.filter(
    ({ parameters }) => parameters.length === 2 && parameters[1]?.optional === false,
  );
  it.each(named(withoutOptions))(
    '%s sends no request if planOnly or an aborted signal is passed in an undeclared third argument',
    async (_, one) => {
      const outcome = await tryCall(one, {
        untilSent: true,
        change: { path: ['2', 'planOnly'], value: true },
      });
      expect(verdict(outcome, 'planOnly')).toBe('rejected');
      const change = { path: ['2', 'signal'], value: AbortSignal.abort() };
      expect((await tryCall(one, { untilSent: true, change })).sent).toEqual([]);
    },
  );

  const withOption = (one: Signature, name: string, value: unknown): Change => ({
    path: [String(one.parameters.findLastIndex(({ type }) => has(type, 'signal'))), name],
    value,
  });

  const isDryRun = (one: Signature): boolean =>
    optionsOf(one).some(({ name, optional }) => name === 'planOnly' && !optional);
  it.each(named(procedures.filter(one => takes(one, 'signal') && !isDryRun(one))))(
    'dryRun is rejected by %s',
    async (_, one) => {
      const outcome = await tryCall(one, { untilSent: true, change: withOption(one, 'dryRun', true) });
      expect(verdict(outcome, 'dryRun')).toBe('rejected');
    },
  );

  const sending = called.filter(
    one => takes(one, 'signal') && (withClient.includes(one) || procedures.includes(one)),
  );

  it.each(named(sending))('an aborted signal keeps %s from sending a request', async (_, one) => {
    const outcome = await tryCall(one, {
      untilSent: true,
      change: withOption(one, 'signal', AbortSignal.abort()),
    });
    expect(outcome.sent).toEqual([]);
    if (outcome.error !== undefined) expect(outcome.error).toMatchObject({ code: 'ABORTED' });
  });

  /** These return no secret that could leak in plaintext. Every other function must reject `wrapTtl`. */
  const withoutSecrets = `addNode backupSchedule copyFolder demoteNode findLeader findRootTokens joinNode
    keepUnsealed migrateSeal moveFolder patchMetadata promoteNode readKeyAges remount removeNode replaceNode
    restoreDrill restoreSnapshot revokeRootToken surveyCluster watchCluster`.split(/\s+/);
  const withSecrets = sending.filter(({ name }) => !withoutSecrets.includes(name));
  it.each(named(withSecrets))('wrapTtl is rejected by the function %s', async (_, one) => {
    const outcome = await tryCall(one, { untilSent: true, change: withOption(one, 'wrapTtl', '1h') });
    expect(verdict(outcome, 'wrapTtl')).toBe('rejected');
  });

  it.each(named(allMethods))(
    '%s sends no write if it is given a planOnly or cas option that it does not declare',
    async (_, method) => {
      for (const [option, value] of Object.entries({ planOnly: true, cas: 1 })) {
        if (has(method.parameters[Number(placeOfOptions(method))]?.type as ts.Type, option)) continue;
        const outcome = await tryCall(method, { change: { path: [placeOfOptions(method), option], value } });
        expect(
          outcome.sent.filter(verb => verb !== 'GET'),
          option,
        ).toEqual([]);
        if (outcome.sent.length === 0) expect(verdict(outcome, option)).toBe('rejected');
      }
    },
  );

  /** These endpoints are unauthenticated, so there is nothing to protect. */
  const status = /^vault\.(?:sys\.(?:initialized|sealStatus|unseal|health|leader)|raft\.join)$/;
  const returning = allMethods.filter(
    ({ name, result }) => result !== checker.getVoidType() && !status.test(name),
  );
  const cannotWrap =
    'This method cannot return a wrapping token. List the fields of `data` or `auth` that it reads in ' +
    '`needs`, or read its options with `readingUnwrapped` or `writingUnwrapped` if the response may lack them';
  it.each(named(returning))('the method %s honours or rejects wrapTtl', async (_, method) => {
    const outcome = await tryCall(method, {
      change: { path: [placeOfOptions(method), 'wrapTtl'], value: '1h' },
    });
    const canWrap = ['wrap_info', 'creation_path', 'body'].some(name => has(method.result, name));
    if (canWrap && !isRejected(outcome, 'wrapTtl')) expect(outcome.wrapped).toBe(true);
    else expect(verdict(outcome, 'wrapTtl'), cannotWrap).toBe('rejected');
  });
});

it('no source file has "export *"', () => {
  const isStar = (node: ts.Node): boolean =>
    ts.isExportDeclaration(node) && !(node.exportClause && ts.isNamedExports(node.exportClause));
  expect(sources.length).toBeGreaterThan(100);
  expect(sources.filter(({ statements }) => statements.some(isStar)).map(({ fileName }) => fileName)).toEqual(
    [],
  );
});
