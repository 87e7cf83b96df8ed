import ts from 'typescript';
import { beforeEach, describe, expect, it } from 'vitest';
import { captureWarnings } from '../../support/process-warnings.ts';
import { publicApi } from '../public-api.ts';
import { handleMethods } from './handle-methods.ts';
import { clientMethods } from './methods.ts';
import {
  allExports,
  type Field,
  fakeExports,
  fieldsOf,
  has,
  isClient,
  isFunction,
  isSession,
  variantsOf,
} from './signatures.ts';
import { type Callee, isRejected, tryCall, verdict } from './try-call.ts';

/** The package calls these, and not a program. */
const plumbing = /^(?:cliToken\.(?:read|watch)|(?:fake|cluster)\.(?:fetch|transport))$/;

const methods = [...clientMethods, ...handleMethods].filter(({ name }) => !plumbing.test(name));
const callees: readonly Callee[] = [...allExports, ...fakeExports, ...methods];

/** An object or a value among the arguments of a call. */
interface Place extends Field {
  readonly title: string;
  readonly one: Callee;
  /** The position of the argument, then the names that lead to the value. */
  readonly path: readonly string[];
}

/** Parameters that hold options or a plan, unlike a request, a secret's data, or a record such as a node. */
const optionNames = /^(?:options|plan|join|retention|scheme|wanted|more|waiting|changes|which|__\d)$/;
const otherOptions =
  /^(?:replaceNode\.change|render\w+Config\.(?:config|seal)|watchSecret\.secret|vault\.(?:send|request)\.call)$/;

/** These take a result of this package, or a request for the server, under one of those names. */
const notOptions = /^(?:renderRunbook\.plan|pki\.revoke\.which)$/;

const places: readonly Place[] = callees.flatMap(one =>
  one.parameters.flatMap((field, index) => {
    const id = `${one.name}.${field.name}`;
    const isOptions = (optionNames.test(field.name) && !notOptions.test(id)) || otherOptions.test(id);
    return isOptions
      ? [{ ...field, title: `"${field.name}" of ${one.name}`, one, path: [String(index)] }]
      : [];
  }),
);

function fieldsIn({ type, title, one, path }: Place): readonly Place[] {
  const fields = new Map(fieldsOf(type).map(field => [field.name, field]));
  return [...fields.values()].map(field => ({
    ...field,
    title: `"${field.name}" in ${title}`,
    one,
    path: [...path, field.name],
  }));
}

/** These hold fields of the server, a result of this package, an object of another library, or a caller's record. */
const openObjects =
  /^(?:request|init|autopilot|query|workload|meta|earlier|snapshot|backups|credentials|schema|node|rootTokenTo|old|seal)$/;

/** An object with methods, such as a store or a clock, is the caller's own. */
const isNested = ({ name, type }: Place): boolean =>
  fieldsOf(type).length > 0 &&
  !openObjects.test(name) &&
  !isClient(type) &&
  !isSession(type) &&
  !fieldsOf(type).some(field => isFunction(field.type) && !field.optional);

const nested = places.flatMap(fieldsIn).filter(isNested);
const options = [...places, ...nested].flatMap(fieldsIn);

const outcomeOf = ({ one, path }: Place, value: unknown, ...keys: string[]) =>
  tryCall(one, { untilSent: true, change: { path: [...path, ...keys], value } });

beforeEach(() => {
  const warnings = captureWarnings();
  return () => expect(warnings).toEqual([]);
});

it('finds the options of functions, constructors, methods, handles and the fake', () => {
  expect(places.length).toBeGreaterThan(300);
  expect([...places, ...options].map(({ title }) => title)).toEqual(
    expect.arrayContaining([
      '"retention" of pruneBackups',
      '"attempts" in "retry" in "options" of VaultClient',
      '"options" of transit.keys.rotate',
      '"revoke" in "options" of session.close',
      '"options" of createFakeVault',
    ]),
  );
});

/** Callers implement these types, or other types extend them, or their methods take no options. */
const otherTypes =
  `AuthMethod BackupStore CacheClient CertificateFiles Clock ConnectionWatch CredentialSource DrillNode
  DrillServers Fake HolderFiles KeyFile KeyStore LeaderReader LeaseClient LeaseHolder Listening LoginContext MswHttp Reply
  Requester Secret SessionClient Sha256 SnapshotSink SnapshotVerifier SnapshotView SnapshotWriting Spooled TokenAuthority
  TransportResponse WatchHandle WatchSecretClient WrappedSource AuditTap Fault RateFault Strike StubEngine`.split(
    /\s+/,
  );

it('reaches the methods of every public type', () => {
  const reached = new Set([...methods.map(({ owner }) => owner), ...otherTypes]);
  const owners = publicApi().flatMap(({ name }) => name.match(/^\w+(?=\.)/) ?? []);
  expect([...new Set(owners)].filter(name => !reached.has(name) && !name.endsWith('Error'))).toEqual([]);
});

/** The options of `node:https` are not ours. */
const isForeign = ({ one }: Place): boolean =>
  /^(?:httpsAgent|httpsServer|serveCertificate|\w+\.agent)$/.test(one.name);

it.each([...places, ...nested].filter(place => !isForeign(place)))(
  'a surplus key is rejected in $title',
  async place => {
    const outcome = await outcomeOf(place, 'blue', 'colour');
    expect(verdict(outcome, 'colour')).toBe('rejected');
    expect(String(outcome.error)).not.toContain('blue');
  },
);

describe.each([
  ['text', 'some text', ts.TypeFlags.StringLike],
  ['a number', 0, ts.TypeFlags.NumberLike],
  ['null', null, 0],
  ['a stream', new ReadableStream(), 0],
])('%s is rejected in place of', (_, value, flags) => {
  const lacksIt = ({ type }: Place): boolean => !variantsOf(type).some(variant => variant.flags & flags);
  it.each([...places, ...nested].filter(lacksIt))('$title', async place => {
    const outcome = await outcomeOf(place, value);
    expect(verdict(outcome, '')).toBe('rejected');
    // An error that the sample arguments cause by themselves proves nothing.
    expect(String(outcome.error)).not.toBe(String((await outcomeOf(place, undefined, 'colour')).error));
    expect(String(outcome.error)).not.toContain('some text');
  });
});

describe.each<[string, (type: ts.Type) => boolean]>([
  ['flag', ({ flags }) => (flags & ts.TypeFlags.BooleanLike) !== 0],
  ['callback', isFunction],
])('text is rejected as the %s', (_, isOfKind) => {
  it.each(options.filter(({ type }) => variantsOf(type).every(isOfKind)))('$title', async place => {
    expect(verdict(await outcomeOf(place, 'false'), place.name)).toBe('rejected');
  });
});

describe('a shared option', () => {
  const shared = { signal: new AbortController().signal, timeoutMs: 60_000, onEvent() {}, onProgress() {} };
  const isLast = ({ one, path }: Place): boolean =>
    !places.some(other => other.one === one && Number(other.path[0]) > Number(path[0]));
  // These are data, not options.
  const isData = ({ one }: Place): boolean => /^(?:chooseBackups|renderServerConfig)$/.test(one.name);
  const isShared = (place: Place): boolean => (isLast(place) && !isData(place)) || has(place.type, 'signal');

  it.each(places.filter(isShared))('and an undefined key pass in $title', async place => {
    const { error } = await tryCall(place.one, { untilSent: true });
    // The samples already have a signal wherever one is declared.
    const others = Object.entries(shared).filter(([key]) => key !== 'signal' || !has(place.type, key));
    for (const [key, value] of [['colour', undefined] as const, ...others]) {
      const outcome = await outcomeOf(place, value, key);
      if (isRejected(outcome, '')) expect(String(outcome.error), key).toBe(String(error));
    }
  });

  it.each([
    ...places.filter(place => !isShared(place)),
    ...nested.filter(({ type }) => !has(type, 'signal')),
  ])('is rejected in $title, where it would be lost', async place => {
    expect(verdict(await outcomeOf(place, shared.signal, 'signal'), 'signal')).toBe('rejected');
  });
});

describe('an argument after the last one', () => {
  /** These only parse, format or test a value, and people pass them to `map` or `filter`. */
  const pure =
    `checkClusterKeys explainAutopilot formatNdjson formatShare parseClusterKeys parseManifest parseShare
    parseTransitValue renderRunbook Secret shareCheck writePeersJson`.split(/\s+/);
  /** These take any number of arguments. */
  const variadic = ['firstOf', 'cluster.partition'];
  const addsListener = ({ name }: Callee): boolean => /\.on(?:Event|Change|DatabaseUser)$/.test(name);
  const isLongest = ({ name, parameters }: Callee): boolean =>
    !callees.some(other => other.name === name && other.parameters.length > parameters.length);

  const checked = callees.filter(
    one =>
      one.parameters.length > 0 &&
      isLongest(one) &&
      !addsListener(one) &&
      ![...pure, ...variadic].includes(one.name),
  );

  it.each(checked)('is rejected by $name', async one => {
    const change = { path: [String(one.parameters.length), 'planOnly'], value: true };
    expect(verdict(await tryCall(one, { untilSent: true, change }), 'one argument too many')).toBe(
      'rejected',
    );
  });
});
