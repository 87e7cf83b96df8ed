import * as fc from 'fast-check';
import type { Step } from '../../fidelity/scenario.ts';

/** The values of a field: mostly valid ones, and sometimes those that real clients get wrong. */
const seldom = <T>(good: fc.Arbitrary<T>, bad: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> =>
  fc.oneof({ arbitrary: good, weight: 7 }, { arbitrary: bad, weight: 2 });

export const durations: fc.Arbitrary<unknown> = seldom(
  fc.constantFrom<unknown>('1h', '90s', 3600, '120', 0, '0', '1h30m', '24h0m0s', '2h'),
  fc.constantFrom<unknown>(-1, '-1s', 'abc', '', null, true, [], {}, '1.5h', 1.5, '1d', '10000h', '1500ms'),
);

export const counts: fc.Arbitrary<unknown> = seldom(
  fc.constantFrom<unknown>(0, 1, 2, 3, '2'),
  fc.constantFrom<unknown>(-1, 1.5, 'x', '', null, true, [1], {}, 9007199254740993n.toString()),
);

export const flags: fc.Arbitrary<unknown> = seldom(
  fc.boolean(),
  fc.constantFrom<unknown>('true', 'false', '0', 1, 'yes', '', null, [], {}, 't'),
);

export const texts: fc.Arbitrary<unknown> = seldom(
  fc.constantFrom<unknown>('some text', 'x', 'ein Wört', ''),
  fc.constantFrom<unknown>(1, true, null, [], ['x'], {}, 1.5, '<&>'),
);

export const policyNames: fc.Arbitrary<unknown> = seldom(
  fc.constantFrom<unknown>(['p1'], ['p1', 'p2'], 'p1,p2', ['default'], [], ''),
  fc.constantFrom<unknown>(['root'], ['nope'], ['P1 ', 'p1'], null, 5, { a: 1 }, ['p1', 5], 'root'),
);

export const nameMaps: fc.Arbitrary<unknown> = seldom(
  fc.constantFrom<unknown>({ a: 'b' }, { a: 'b', c: 'd' }, {}),
  fc.constantFrom<unknown>({ a: 1 }, { a: true }, 'x=y', ['a=b'], null, 5, { a: null }, { a: {} }, ''),
);

export const cidrs: fc.Arbitrary<unknown> = seldom(
  fc.constantFrom<unknown>(['127.0.0.0/8'], '127.0.0.1/32', [], ['127.0.0.1']),
  fc.constantFrom<unknown>(['10.0.0.0/8'], 'junk', '10.0.0.0/99', null, 1, ['::1/128']),
);

export const tokenTypes: fc.Arbitrary<unknown> = seldom(
  fc.constantFrom<unknown>('default', 'service', 'batch', 'default-service', 'default-batch'),
  fc.constantFrom<unknown>('', 'junk', 1, null),
);

/** The data of a secret. */
export const secrets: fc.Arbitrary<unknown> = fc.oneof(
  fc.constantFrom<unknown>({ a: '1' }, { a: 1, b: [true, null] }, { deep: { er: { x: 1 } } }, {}),
  fc.dictionary(fc.constantFrom('a', 'b', 'c'), fc.jsonValue({ maxDepth: 1 }), { maxKeys: 3 }),
);

/** Some of the fields, and now and then one that is not known. */
export function body(
  fields: Readonly<Record<string, fc.Arbitrary<unknown>>>,
  required: readonly string[] = [],
): fc.Arbitrary<Readonly<Record<string, unknown>>> {
  const some = fc.record({ ...fields }, { requiredKeys: [...required] });
  return fc
    .tuple(
      some,
      fc.integer({ min: 0, max: 30 }),
      fc.array(fc.constantFrom(...Object.keys(fields)), { maxLength: 3 }),
    )
    .map(([drawn, odd, kept]) => {
      const names = new Set([...kept, ...required]);
      const thinned = Object.fromEntries(Object.entries(drawn).filter(([name]) => names.has(name)));
      return odd === 0 ? { ...thinned, unknown_field: 'x' } : thinned;
    });
}

/** Creates steps with a fixed or drawn path and body, and a token drawn from `caller`. */
export function stepsBy(
  caller: fc.Arbitrary<string | undefined>,
): (
  method: string,
  path: string | fc.Arbitrary<string>,
  drawn?: fc.Arbitrary<unknown>,
  extra?: Partial<Step>,
) => fc.Arbitrary<Step> {
  return (method, path, drawn, extra = {}) => {
    const where = typeof path === 'string' ? fc.constant(path) : path;
    return fc.tuple(where, drawn ?? fc.constant(undefined), caller).map(([target, content, as]) => ({
      do: `${method} ${target}`,
      ...(as !== undefined && { as }),
      ...(content !== undefined && { body: content }),
      ...extra,
    }));
  };
}
