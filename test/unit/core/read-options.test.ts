import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import {
  readArgument,
  readOptions,
  readRequiredOptions,
  rejectMisplaced,
} from '../../../src/core/options/read-options.ts';
import { readPlan } from '../../../src/core/options/read-plan.ts';
import { type AnyTable, otherKeys } from '../../../src/core/options/table.ts';
import { Secret } from '../../../src/index.ts';

const table: AnyTable = {
  clusterId: 'value',
  planOnly: 'flag',
  onStep: 'callback',
  retry: { nested: { attempts: 'value', onRetry: 'callback' } },
  timeoutMs: 'value',
  concurrency: 'value',
  headers: 'unlisted',
};

type Read = { onStep: () => unknown; retry: { onRetry: () => unknown } };

const read = (given: unknown, rules = table) => readOptions<object>('prune', given as object, rules) as Read;

const invalid = (where: string, text: string): Error =>
  expect.objectContaining({ code: 'INVALID_INPUT', where, message: expect.stringContaining(text) });

const { signal } = new AbortController();
const shared = { signal, timeoutMs: 1, onEvent() {}, onProgress() {} };

describe('a key that is not in the table', () => {
  it.each([
    ['cluster_id', 'clusterId'],
    ['clutserId', 'clusterId'],
    ['clusterIds', 'clusterId'],
    ['plan', 'planOnly'],
    ['dryRun', 'planOnly'],
    ['_planOnly', 'planOnly'],
    ['timeout', 'timeoutMs'],
    ['retyr', 'retry'],
    ['step', 'onStep'],
  ])('such as %s is rejected with any value, and the error suggests %s', (key, nearest) => {
    for (const value of [true, false, null, 0, ''])
      expect(() => read({ [key]: value })).toThrow(invalid(key, `of prune; did you mean "${nearest}"?`));
  });

  it('lists the public options if none is near', () => {
    for (const key of ['header', 'constructor', 'currency'])
      expect(() => read({ [key]: 1 })).toThrow(
        invalid(key, 'it takes clusterId, planOnly, onStep, retry, timeoutMs, concurrency here'),
      );
    expect(() => read({ colour: 1 }, {})).toThrow(invalid('colour', 'it takes none here'));
  });

  it('is rejected in nested options', () => {
    expect(() => read({ retry: { retries: 5 } })).toThrow(invalid('retry.retries', '"attempts"'));
  });

  it.each(['hvs.CAESIJ0123456789', 'hunter2'])('is not shown if it may be a secret, such as %s', key => {
    expect(() => read({ [key]: 'token' })).toThrow(invalid('options', 'name not shown'));
    expect(() => read({ retry: { [key]: 'token' } })).toThrow(invalid('retry', 'name not shown'));
    expect(() => read({ [key]: 'token' })).not.toThrow(key);
  });

  it('is ignored if its value is undefined', () => {
    expect(read({ colour: undefined, planOnly: undefined, retry: undefined })).toEqual({});
  });

  it("is passed on if the object is another library's", () => {
    expect(read({ ciphers: 'a' }, { [otherKeys]: 'pass' })).toEqual({ ciphers: 'a' });
  });

  it('passes if it is a shared option, except where it would be lost', () => {
    expect(read(shared, {})).toEqual(shared);
    expect(() => read({ retry: { signal } })).toThrow(invalid('retry.signal', 'not an option'));
    expect(() => readArgument<object>('prune', 'plan', { signal }, table)).toThrow(
      invalid('plan.signal', ''),
    );
  });
});

describe('a value of the wrong kind', () => {
  it.each([
    [null, 'null'],
    [false, 'a boolean'],
    ['text', 'a string'],
    [0, 'a number'],
    [() => {}, 'a function'],
    [[1], 'a list'],
    [signal, 'a signal'],
    [new ReadableStream(), 'a stream'],
    [new Secret('a'), 'a Secret'],
    [new URL('https://vault.invalid'), 'a URL'],
  ])('is rejected in place of options or nested options (case %#)', (value, form) => {
    const problem = `must be an object, but is ${form}; prune takes`;
    expect(() => read(value)).toThrow(invalid('options', `${problem} { clusterId, planOnly, onStep } here`));
    expect(() => read({ retry: value })).toThrow(invalid('retry', `${problem} { attempts, onRetry } here`));
  });

  it.each([
    ['planOnly', 'false', 'true or false, but is a string'],
    ['planOnly', 1, 'true or false, but is a number'],
    ['planOnly', null, 'true or false, but is null'],
    ['planOnly', () => true, 'true or false, but is a function'],
    ['onStep', false, 'a function, but is a boolean'],
    ['onStep', null, 'a function, but is null'],
    ['onStep', {}, 'a function, but is an object'],
  ])('is rejected as %s (case %#)', (key, value, text) => {
    expect(() => read({ [key]: value })).toThrow(invalid(key, `must be ${text}`));
  });

  it('gets the advice to await it only if it is a promise', () => {
    expect(() => read(Promise.resolve({}))).toThrow(invalid('options', 'await it first'));
    expect(() => read({ onStep: Promise.resolve() })).toThrow(invalid('onStep', 'await it first'));
    expect(() => read({ onStep: 1 })).not.toThrow('await');
  });
});

it('missing options are empty, unless they are required', () => {
  expect(read(undefined)).toEqual({});
  expect(() => readRequiredOptions('prune', undefined as never, table)).toThrow(
    invalid('options', 'undefined'),
  );
});

it.each([{}, null, 0])('an argument after the last one is rejected, even if it is %j', extra => {
  expect(() => readOptions<object>('prune', undefined, table, extra)).toThrow(invalid('prune', 'too many'));
});

it.each([
  { clusterId: 'a', planOnly: false, headers: null, retry: { attempts: 1 } },
  runInNewContext('({ clusterId: "a" })'),
  Object.assign(Object.create(null), { clusterId: 'a' }),
])('a literal without callbacks is not copied (case %#)', given => {
  expect(read(given)).toBe(given);
});

it("a callback is bound to the caller's object, which is not changed", () => {
  function self(this: unknown): unknown {
    return this;
  }
  const retry = Object.freeze({ onRetry: self });
  const given = Object.freeze({ clusterId: 'a', onStep: self, retry, planOnly: true });
  const options = read(given);
  expect(options).toMatchObject({ clusterId: 'a', planOnly: true });
  expect(options.onStep()).toBe(given);
  expect(options.retry.onRetry()).toBe(retry);
});

it.each([Object.assign, Object.setPrototypeOf])('a bound callback keeps its methods (case %#)', add => {
  const onStep = add(() => 'called', { load: () => 'loaded' });
  const bound = read({ onStep }).onStep as typeof onStep;
  expect([bound(), bound.load()]).toEqual(['called', 'loaded']);
});

describe('a class instance', () => {
  class Base {
    readonly #cluster = 'a';
    get clusterId() {
      return this.#cluster;
    }
    onStep() {
      return this.#cluster;
    }
    helper() {}
  }
  class Job extends Base {
    readonly planOnly = true;
  }

  it('whose public fields are all options gives a literal with its fields, getters and methods', () => {
    const options = { ...read(new Job()) };
    expect(options).toStrictEqual({ planOnly: true, clusterId: 'a', onStep: expect.any(Function) });
    expect(options.onStep()).toBe('a');
    expect(Object.getPrototypeOf(read(new (class {})()))).toBe(Object.prototype);
  });

  it('has any other field or getter rejected, also an inherited one', () => {
    class Dry extends Job {
      get dryRun() {
        return true;
      }
    }
    for (const given of [Object.assign(new Job(), { dryRun: true }), new Dry(), new (class extends Dry {})()])
      expect(() => read(given)).toThrow(invalid('dryRun', '"planOnly"'));
  });
});

it('keys that an object inherits from defaults count as its own', () => {
  expect({ ...read(Object.create({ planOnly: true })) }).toEqual({ planOnly: true });
  expect(() => read(Object.create({ dryRun: true }))).toThrow(invalid('dryRun', '"planOnly"'));
});

it("an object of the server's stays open, apart from our own options in any spelling", () => {
  const check = (given: unknown) => () => rejectMisplaced('body', given, ['wrapTtl'], 'move it');
  for (const given of [undefined, null, 'text', { colour: 1, wrapTtl: undefined }])
    expect(check(given)).not.toThrow();
  expect(check({ wrap_ttl: '5m' })).toThrow(invalid('body.wrap_ttl', 'move it'));
});

describe('options after a plan', () => {
  const plan = { clusterId: 'a', timeoutMs: 1, concurrency: 1 };
  const merge = (options: unknown, extra?: unknown, trailing?: string[]) =>
    readPlan<object>('copy', plan, options as object, table, extra, trailing);

  it('replace those of the plan, unless they are undefined', () => {
    expect(merge(undefined)).toEqual(plan);
    expect(merge({ signal, timeoutMs: undefined, concurrency: 2 })).toEqual({
      ...plan,
      signal,
      concurrency: 2,
    });
    expect(merge({ planOnly: true }, undefined, ['planOnly'])).toEqual({ ...plan, planOnly: true });
  });

  it('cannot change what the plan does', () => {
    expect(() => merge({ clusterId: 'b' })).toThrow(
      invalid('clusterId', 'it takes timeoutMs, concurrency here'),
    );
  });

  it('follow the same rule as the plan', () => {
    expect(() => merge({}, {})).toThrow(invalid('copy', 'too many'));
    for (const given of [undefined, { colour: 1 }])
      expect(() => readPlan<object>('copy', given as object, {}, table, undefined)).toThrow(
        expect.objectContaining({ code: 'INVALID_INPUT' }),
      );
  });
});
