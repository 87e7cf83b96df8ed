import { Console } from 'node:console';
import { Writable } from 'node:stream';
import { format, inspect } from 'node:util';
import { serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { reveal, Secret } from '../../../src/core/secret.ts';

const canary = 'hvs.CANARYcanaryCANARY';
const secret = new Secret(canary);

test('reveal returns the text of a Secret or of a plain string', () => {
  expect(secret.reveal()).toBe(canary);
  expect(reveal(secret)).toBe(canary);
  expect(reveal(canary)).toBe(canary);
});

test.each([
  ['a template literal', () => `${secret}`],
  ['String()', () => String(secret)],
  ['concatenation', () => `a${secret as unknown as string}`],
  ['JSON', () => JSON.stringify({ secret })],
  ['inspect', () => inspect(secret)],
  [
    'inspect with everything shown',
    () => inspect({ a: [secret] }, { showHidden: true, depth: 9, getters: true }),
  ],
  ['format %s', () => format('%s', secret)],
  ['format %o', () => format('%o', secret)],
  ['format %O', () => format('%O', { secret })],
  ['format %j', () => format('%j', secret)],
])('a Secret prints as [secret] in %s', (_way, print) => {
  expect(print()).toContain('[secret]');
  expect(print()).not.toContain(canary);
});

test('a Secret does not expose its value in keys, entries, clones or serialized bytes', () => {
  expect(Reflect.ownKeys(secret)).toEqual([]);
  expect(Object.entries({ ...secret })).toEqual([]);
  expect(structuredClone(secret)).toEqual({});
  expect(serialize(secret).toString('latin1')).not.toContain(canary);
});

test('a Secret stays hidden in console.log, console.table and console.dir', () => {
  const lines: string[] = [];
  const sink = new Writable({
    write(piece, _encoding, done) {
      lines.push(String(piece));
      done();
    },
  });
  const log = new Console(sink);
  log.log(secret, { secret }, '%s', secret);
  log.table([{ secret }]);
  log.dir(secret, { showHidden: true });
  expect(lines).toHaveLength(3);
  expect(lines.join('')).not.toContain(canary);
});
