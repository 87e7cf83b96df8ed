import { describe, expect, it } from 'vitest';
import { Comparison } from './compare.ts';
import type { RenamedExchange } from './rename.ts';

/** A body, or the fields in which a response differs from the default one. */
type Side = string | Partial<RenamedExchange>;

function exchange(side: Side): RenamedExchange {
  const fields = typeof side === 'string' ? { body: side } : side;
  return { step: 1, what: 'GET a', status: 200, headers: [], body: '{}', rest: '\n', elapsed: 0, ...fields };
}

function differences(fake: Side, real: Side, comparison = new Comparison('openbao-2.7')): string[] {
  return comparison.exchange(exchange(fake), exchange(real)).map(({ kind }) => kind);
}

function accessors(...keys: readonly string[]): Side {
  return { what: 'LIST auth/token/accessors', body: JSON.stringify({ keys }) };
}

describe('the comparison of two responses', () => {
  it.each<[what: string, one: Side, other: Side, kind: string]>([
    ['another status', { status: 204 }, {}, 'status'],
    ['a missing header', { headers: [['a', '']] }, {}, 'header'],
    ['another header value', { headers: [['a', '1']] }, { headers: [['a', '2']] }, 'header'],
    ['a missing final newline', { rest: '' }, {}, 'text'],
    ['an empty body', '', '{}', 'text'],
    ['null for a missing key', '{"data":{"a":null}}', '{"data":{}}', 'shape'],
    ['a misspelt key', '{"a":1}', '{"b":1}', 'shape'],
    ['a duplicate key', '{"a":1,"a":1}', '{"a":1}', 'shape'],
    ['data that is also at the top level', '{"a":1,"data":{"a":1}}', '{"data":{"a":1}}', 'shape'],
    ['reordered keys', '{"a":1,"data":{}}', '{"data":{},"a":1}', 'order'],
    ['null for an empty string', '[null]', '[""]', 'shape'],
    ['null for an empty list', '[null]', '[[]]', 'shape'],
    ['null for an empty object', '[null]', '[{}]', 'shape'],
    ['an empty list for an empty object', '[[]]', '[{}]', 'shape'],
    ['a string for a number', '["1"]', '[1]', 'shape'],
    ['a string for a boolean', '["true"]', '[true]', 'shape'],
    ['a list for its only item', '[[1]]', '[1]', 'shape'],
    ['a duplicate item', '[1,1]', '[1]', 'shape'],
    ['reordered items', '{"keys":["a","b"]}', '{"keys":["b","a"]}', 'value'],
    ['another item in an unordered list', accessors('a', 'a'), accessors('a', 'b'), 'value'],
    ['another boolean', '[true]', '[false]', 'value'],
    ['a count that is off by one', '{"a":2}', '{"a":1}', 'value'],
    ['a decimal point', '{"ttl":1.0}', '{"ttl":1}', 'value'],
    ['another letter case', '["a"]', '["A"]', 'value'],
    ['a trailing space', '["a "]', '["a"]', 'value'],
    ['another error message', '{"errors":["a."]}', '{"errors":["a"]}', 'error'],
    ['a missing error', '{"errors":[]}', '{"errors":["a"]}', 'error'],
    ['a TTL that is off by 3 s', '{"ttl":63}', '{"ttl":60}', 'value'],
    ['a TTL of zero', '{"ttl":0}', '{"ttl":1}', 'value'],
    ['an ID in another format', '["<uuid#1>"]', '["<accessor#1>"]', 'value'],
    ['a plain string for an ID', '["a"]', '["<uuid#1>"]', 'value'],
    ['a reused ID', '["<uuid#1> <uuid#1>"]', '["<uuid#1> <uuid#2>"]', 'value'],
    ['a time that is off by 3 s', '["<time-s@13>"]', '["<time-s@10>"]', 'value'],
    ['a time of another precision', '["<time-s@0>"]', '["<time-ns#1@0>"]', 'value'],
  ])('detects %s on either side', (_, one, other, kind) => {
    expect(differences(one, other)).toContain(kind);
    expect(differences(other, one)).toContain(kind);
  });

  it('detects a TTL that is lower on the fake', () => {
    expect(differences('{"ttl":59}', '{"ttl":60}')).toEqual(['value']);
  });

  it('detects an ID that changes between two responses', () => {
    const comparison = new Comparison('openbao-2.7');
    expect(differences('["<uuid#1>"]', '["<uuid#2>"]', comparison)).toEqual([]);
    expect(differences('["<uuid#2>"]', '["<uuid#2>"]', comparison)).toEqual(['value']);
  });

  it.each<[what: string, fake: Side, real: Side]>([
    ['a TTL that is 2 s lower on the server', '{"ttl":60}', '{"ttl":58}'],
    ['the lower TTL of a slow server', '{"ttl":60}', { body: '{"ttl":53}', elapsed: 5 }],
    ['a time that is off by 2 s', '["<time-s@10>"]', '["<time-s@12>"]'],
    ['IDs that correspond', '{"<uuid#1>":"<uuid#1>"}', '{"<uuid#2>":"<uuid#2>"}'],
    ['reordered items of an unordered list', accessors('a', 'b'), accessors('b', 'a')],
  ])('accepts %s', (_, fake, real) => {
    expect(differences(fake, real)).toEqual([]);
  });
});
