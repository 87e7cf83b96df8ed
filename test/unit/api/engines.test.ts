import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readResponses, readServers } from '../../../scripts/api/api-files.ts';
import { writeTypes } from '../../../scripts/api/write-types.ts';
import { readTable } from './read-table.ts';

test('src/api/engines.ts matches the output of `npm run api-types`', { tags: 'heavy' }, () => {
  const written = readFileSync(new URL('../../../src/api/engines.ts', import.meta.url), 'utf8');
  expect(writeTypes(readServers(), readResponses()) === written).toBe(true);
});

test('src/api/engines.ts lists every operation recorded from real servers exactly once', () => {
  const names = readTable().map(({ name }) => name);
  const recorded = new Set(readServers().flatMap(({ operations }) => Object.keys(operations)));
  expect(names.length).toBeGreaterThan(1200);
  expect([...names].sort()).toEqual([...recorded].sort());
});

test('no path parameter in src/api/engines.ts is named after its engine, because that name stands for the mount', () => {
  const wrong = readTable().filter(({ name }) => {
    const [engine = '', , path = ''] = name.split(' ');
    return path.includes(`{${engine.split('/').at(-1)}}`);
  });
  expect(wrong).toEqual([]);
});

test('the recorded responses from which the api() types are generated contain only placeholder values', () => {
  const values = (sample: unknown): unknown[] =>
    typeof sample === 'object' && sample !== null ? Object.values(sample).flatMap(values) : [sample];
  const found = new Set(Object.values(readResponses()).flatMap(values));
  expect([...found].map(String).sort()).toEqual(['', '0', 'bytes', 'false', 'login', 'null', 'wrapped']);
});
