import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { blockOf, outputOf } from './migration-pages.ts';

it('the GitHub Actions login of docs/logins.md gets the policy of its role', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'logins-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const output = await outputOf(blockOf('logins.md', '## Test a login'), { folder, env: {} });
  expect(output.trim()).toBe("[ 'default', 'deploy' ]");
});
