import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';

const root = fileURLToPath(new URL('../../..', import.meta.url));

it('the example 05-key-ceremony runs to completion on the fake server and prints no secret', {
  timeout: 240_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ceremony-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const args = ['--import', 'tsx', 'examples/05-key-ceremony.ts', '--paper', '--folder', folder];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root });
  expect(stdout).toContain('proven: Alice, Bob, Carol, Dan, Eve; wrong: none');
  expect(stdout).toContain('valid: the new shares');
  expect(stdout.match(/(?<=print: .*key-share-)\w+(?=\.html)/g)?.join(' ')).toBe(
    'Alice Bob Carol Dan Eve Alice Bob Carol Dan Frank',
  );
  expect(stdout).toContain('the job runs as root');
  expect(stdout).toMatch(/^5\. Shares of \d{4}-.*; root tokens alive: 0$/m);
  expect(stdout).not.toMatch(/\b(s|hvs|hvb)\.[A-Za-z0-9]{20,}|[0-9a-f]{64}/);
});
