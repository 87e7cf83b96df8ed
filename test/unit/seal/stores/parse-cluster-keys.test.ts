import { expect, it } from 'vitest';
import { checkClusterKeys, parseClusterKeys } from '../../../../src/seal/stores/parse-cluster-keys.ts';
import { notUtf8, otherEncodings } from '../../../support/encodings.ts';

const share = (fill: number): Buffer => Buffer.alloc(33, fill);
const hex = [1, 2, 3].map(fill => share(fill).toString('hex'));
const base64 = [1, 2, 3].map(fill => share(fill).toString('base64'));
const keys = { keys: hex, keys_base64: base64, root_token: 'canary-root' };
const text = JSON.stringify(keys, undefined, 2);

it('parseClusterKeys reads the response of sys/init', () => {
  expect(parseClusterKeys(text, 'keys.json')).toEqual(keys);
  const recovery = { keys: [], keys_base64: [], recovery_keys: hex, recovery_keys_base64: base64 };
  expect(parseClusterKeys(JSON.stringify(recovery), 'keys.json')).toEqual(recovery);
});

it('parseClusterKeys reads the JSON output of "operator init"', () => {
  const printed = {
    unseal_keys_b64: base64,
    unseal_keys_hex: hex,
    unseal_shares: 3,
    unseal_threshold: 2,
    recovery_keys_b64: [],
    recovery_keys_hex: [],
    root_token: 'canary-root',
  };
  expect(parseClusterKeys(JSON.stringify(printed), 'init.json')).toMatchObject(keys);
});

it('parseClusterKeys derives hex shares from base64, and the reverse', () => {
  expect(parseClusterKeys(JSON.stringify({ keys_base64: base64 }), 'keys.json').keys).toEqual(hex);
  expect(parseClusterKeys(JSON.stringify({ keys: hex }), 'keys.json').keys_base64).toEqual(base64);
});

it('parseClusterKeys ignores other fields of a JSON file, even if they look like shares', () => {
  const previous = share(0xe7).toString('hex');
  expect(parseClusterKeys(JSON.stringify({ previous, ...keys }, undefined, 2), 'keys.json')).toEqual(keys);
});

it('parseClusterKeys reads a file that contains the same JSON document twice', () => {
  expect(parseClusterKeys(`${text}\n${text}`, 'keys.json')).toEqual(keys);
});

it.each([{ keys: hex, keys_base64: base64 }, { root_token: 'canary-root' }])(
  'checkClusterKeys returns an input with only shares, or only a root token, unchanged (case %#)',
  part => {
    expect(checkClusterKeys(part, 'keys.json')).toStrictEqual(part);
  },
);

it.each([null, undefined])('checkClusterKeys rejects %s', value => {
  expect(() => checkClusterKeys(value, 'keys.json')).toThrow('does not hold the keys of a cluster');
});

const otherBase64 = [base64[0], base64[1], share(4).toString('base64')];
it.each([
  ['', 'is empty'],
  ['canary', 'is not JSON'],
  [text.slice(0, -40), 'is cut off: its end is missing'],
  [text.replace('"root_token"', 'canary'), 'is damaged: it is not valid JSON'],
  ['[]', 'does not hold the keys of a cluster'],
  ['{}', 'does not hold the keys of a cluster'],
  [JSON.stringify({ keys: 'canary' }), 'keys is not a list of key shares'],
  [JSON.stringify({ ...keys, keys: hex.slice(1) }), 'keys has 2 shares and keys_base64 has 3'],
  [JSON.stringify({ ...keys, keys: ['canary', ...hex.slice(1)] }), 'keys[0] is damaged'],
  [JSON.stringify({ keys_base64: ['canary!'] }), 'keys_base64[0] is damaged'],
  [
    JSON.stringify({ ...keys, keys_base64: otherBase64 }),
    'keys[2] and keys_base64[2] are not the same share',
  ],
  [JSON.stringify({ keys: [hex[0], hex[1]?.slice(2)] }), 'keys[1] has 32 bytes and keys[0] has 33'],
  [JSON.stringify({ keys: [hex[0], hex[1], hex[0]] }), 'keys[2] repeats keys[0]'],
  [JSON.stringify({ ...keys, root_token: '' }), 'root_token is not a token'],
  [JSON.stringify({ ...keys, root_token: ' ' }), 'root_token is not a token'],
  [JSON.stringify({ ...keys, root_token: 7 }), 'root_token is not a token'],
  [JSON.stringify({ keys: [7] }), 'keys is not a list of key shares'],
  [JSON.stringify({ keys_base64: [''] }), 'keys_base64[0] is damaged'],
  [JSON.stringify({ keys: [`${hex[0]}0`] }), 'keys[0] is damaged'],
  [JSON.stringify({ keys: [`zz${hex[0]?.slice(2)}`] }), 'keys[0] is damaged'],
  [JSON.stringify({ keys: [hex[0], `${hex[1]}02`] }), 'keys[1] has 34 bytes and keys[0] has 33'],
  [JSON.stringify({ keys_base64: [base64[0], base64[0]] }), 'keys[1] repeats keys[0]'],
  [
    JSON.stringify({ ...keys, keys: hex.with(0, `ff${hex[0]?.slice(2)}`) }),
    'keys[0] and keys_base64[0] are not',
  ],
  [JSON.stringify({ ...keys, keys: hex.map(one => one.slice(2)) }), 'keys[0] and keys_base64[0] are not'],
  [`${text}\n${JSON.stringify({ keys: [share(4).toString('hex')] })}`, 'has keys twice'],
])(
  'parseClusterKeys rejects a damaged file, and reports its name and problem, never its content (case %#)',
  (content, problem) => {
    let error: unknown;
    try {
      parseClusterKeys(content, 'keys.json');
    } catch (thrown) {
      error = thrown;
    }
    expect(error).toMatchObject({
      code: 'INVALID_INPUT',
      message: expect.stringContaining(`keys.json: ${problem}`),
    });
    expect(`${error} ${JSON.stringify(error)} ${(error as Error).cause}`).not.toMatch(/canary|0101|AQEB/);
  },
);

it.each(otherEncodings.filter(([name]) => name.startsWith('UTF-16')))(
  'parseClusterKeys rejects text that is %s, or that has such lines appended',
  (_, encode) => {
    const [first, rest] = [`Unseal Key 1: ${base64[0]}\n`, `Unseal Key 2: ${base64[1]}\n`];
    for (const content of [String(encode(first + rest)), first + encode(rest)])
      expect(() => parseClusterKeys(content, 'init.txt')).toThrow(`init.txt: ${notUtf8}`);
  },
);
