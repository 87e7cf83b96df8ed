import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { needsProgram } from '../../support/needs-program.ts';

const page = readFileSync(new URL('../../../docs/api.md', import.meta.url), 'utf8');
const recipe = (/^flock [^`]+/m.exec(page)?.[0] ?? '').replace('/var/lock/', '');

it("the manual's flock command says that a run is blocked, with another exit code than the program's", context => {
  needsProgram(context, 'flock', 'sh');
  const cwd = mkdtempSync(join(tmpdir(), 'lock-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'upgrade.js'), "console.log('drift'); process.exitCode = 1;");
  const options = { cwd, encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } } as const;

  expect(spawnSync('flock', ['vault-production.lock', 'sh', '-c', recipe], options)).toMatchObject({
    status: 75,
    stdout: '',
    stderr: 'flock: failed to get lock\n',
  });
  expect(spawnSync('sh', ['-c', recipe], options)).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('drift'),
  });
});
