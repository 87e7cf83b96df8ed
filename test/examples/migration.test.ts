import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createFakeVault } from '../../src/testing/index.ts';
import { blockOf, migrationPages, outputOf, type Place, prepare } from './migration-pages.ts';

const fake = createFakeVault({ rootToken: 'root' });
const folder = mkdtempSync(join(tmpdir(), 'migration-'));
let place: Place;

beforeAll(async () => {
  place = await prepare((await fake.listen()).url, 'root', folder);
});
afterAll(async () => {
  await fake[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

test.each(migrationPages)(
  'the new program of %s prints what the page says, and leaves no token',
  async page => {
    const tokens = fake.inspect.tokens().length;
    expect(await outputOf(blockOf(page, '## After'), place)).toBe(blockOf(page, 'Both print').code);
    expect(fake.inspect.tokens().length).toBe(tokens);
  },
);
