import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { operatorIn } from './run-operator.ts';

const folder = mkdtempSync(join(tmpdir(), 'operator-credentials-'));
afterAll(() => rmSync(folder, { recursive: true }));
const operator = operatorIn(folder);

it.for<[string, string]>([
  ['a key share in base64', 'Qk+/'.repeat(11)],
  ['a key share in hex', 'a1'.repeat(33)],
  ['a single unseal key', 'a1'.repeat(32)],
  ['a token of Vault', `hvs.${'Ab1'.repeat(8)}`],
  ['a token of OpenBao', `s.${'Ab1'.repeat(8)}`],
  ['a secret ID', '5f0c1e9a-77b2-4c1d-9a0e-3b6f2d8c4e11'],
])('example 07-operator does not print %s that is passed as an argument', async ([, value]) => {
  for (const words of ['restore . @', 'restore @ --json', 'status --@']) {
    const { code, out, err } = await operator.run(words.replace('@', value));
    expect(code, words).toBe(3);
    expect(out + err, words).toMatch(/looks like a credential|not shown/);
    expect(out + err, words).not.toContain(value);
  }
});

it('example 07-operator names a missing backup, and an existing folder that looks like a key share', async () => {
  const backups = 'Back'.repeat(11);
  mkdirSync(join(folder, backups));
  expect((await operator.run(`restore ${backups} old.snap`)).err).toContain(`${backups} has no old.snap`);
});
