/** Runs the recipe that starts a dev server, with the command `vault-fake` as its `bao`. */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../snippets.ts';

const program = readFileSync(join(root, 'examples/recipes/dev-server.ts'), 'utf8');

/** Runs the program in a new home folder, with this shell command as the only `bao` that it can find. */
function runWith(command: string) {
  const home = mkdtempSync(join(tmpdir(), 'dev-server-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  symlinkSync(join(root, 'node_modules'), join(home, 'node_modules'));
  writeFileSync(join(home, 'main.mts'), program);
  writeFileSync(join(home, 'bao'), `#!/bin/sh\necho $$ > pid\n${command}\n`, { mode: 0o755 });
  // The `paths` of this tsconfig.json resolve the package to the sources.
  const env = { HOME: home, PATH: home, TSX_TSCONFIG_PATH: join(root, 'tsconfig.json') };
  const finished = promisify(execFile)(process.execPath, ['--import', 'tsx', 'main.mts'], { cwd: home, env });
  return { home, finished };
}

test('the dev server recipe runs, stops its server, and leaves no .vault-token', async () => {
  const vaultFake = join(root, 'src/testing/launcher/vault-fake.ts');
  const { home, finished } = runWith(`exec "${process.execPath}" --import tsx "${vaultFake}" "$@"`);
  await finished;
  const pid = Number(readFileSync(join(home, 'pid'), 'utf8'));
  expect(() => process.kill(pid, 0)).toThrow('ESRCH');
  expect(existsSync(join(home, '.vault-token'))).toBe(false);
});

test('the dev server recipe fails if the server exits at startup', async () => {
  await expect(runWith('exit 1').finished).rejects.toThrow('the server did not start');
});
