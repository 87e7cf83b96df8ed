import { expect, it } from 'vitest';
import { coreExceptions, coreRows } from './core-rows.ts';
import { engineExceptions, engineRows } from './engine-rows.ts';
import { clientSources, pairedWrites } from './find-pairs.ts';

const writes = pairedWrites(clientSources());
const rows = [...coreRows, ...engineRows].map(row => row.method);
const exceptions = Object.keys({ ...coreExceptions, ...engineExceptions });

it('every pair of a read and a write has a row in the table of round trips, or a reason to have none', () => {
  expect(writes.filter(method => !rows.includes(method) && !exceptions.includes(method))).toEqual([]);
});

it('every exception to the round trips names a pair that has no row', () => {
  expect(exceptions.filter(method => !writes.includes(method) || rows.includes(method))).toEqual([]);
});

it('a new pair is found, and a write without a read is not', () => {
  const source = `export class Totp {
  /** Request: \`GET /{totp}/keys/{name}\`. */
  inspect(name: string) {}
  /** Request: \`POST /{totp}/keys/{key}\`. */
  async store(key: string) {}
  /** Request: \`POST /{totp}/code/{name}\`. */
  validate(name: string) {}
}`;
  expect(pairedWrites([source])).toEqual(['Totp.store']);
});
