import { expect, test } from 'vitest';
import './backups.ts';
import './cli-token.ts';
import './fake.ts';
import './keys.ts';
import './operations.ts';
import './scheduled-roles.ts';
import './seed-files.ts';
import { kinds } from './samples.ts';

test('each kind of sample has a test, and each test has a sample', () => {
  expect(kinds.tested).toEqual(kinds.stored);
});
