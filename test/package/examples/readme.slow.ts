import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { blockOf } from './migration-pages.ts';
import { programIn } from './run-operator.ts';

test("the README's Shamir program restores its key", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'readme-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { code } = blockOf('../README.md', '## Split a key');
  const program = programIn(folder, `${code}\nconsole.log(Buffer.from(key).equals(restored));`);
  expect(await program.run([])).toEqual({ code: 0, out: 'true\n', err: '' });
});
