// @module-tag heavy

import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { launcherCommand, linkLauncher } from '../../../interop/suites/server-under-test.ts';
import { needsPosix, needsSymlinks } from '../../../support/needs-program.ts';

const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
let bin = '';
beforeEach(async context => {
  needsSymlinks(context);
  bin ||= await linkLauncher(folder);
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Starts a server, waits for its startup line, sends a signal, and returns the exit code. */
function endedBy(signal: 'SIGINT' | 'SIGTERM', ...args: string[]): Promise<number | null> {
  const [node, script] = launcherCommand(bin, 'bao');
  const child = spawn(node, [script, 'server', ...args], { env: { ...process.env, HOME: folder } });
  child.stdout.on('data', part => {
    if (String(part).includes('server started!')) child.kill(signal);
  });
  return new Promise(resolve => child.once('exit', resolve));
}

describe('the vault-fake launcher as a process', () => {
  test.each([
    ['bao', /^OpenBao v2\.7\.2 /],
    ['vault', /^Vault v1\.21\.0, built /],
  ] as const)('emulates the product that its command name implies: %s', async (name, line) => {
    const [node, script] = launcherCommand(bin, name);
    expect((await promisify(execFile)(node, [script, 'version'])).stdout).toMatch(line);
  });

  test.for(['SIGINT', 'SIGTERM'] as const)('exits with 0 on %s', async (signal, context) => {
    needsPosix(context, 'signals');
    expect(await endedBy(signal, '-dev', '-dev-listen-address=127.0.0.1:0')).toBe(0);
  });

  test.for(['SIGUSR1', 'SIGUSR2'] as const)(
    'neither exits nor opens a debugger on %s',
    async (signal, context) => {
      needsPosix(context, 'signals');
      const [node, script] = launcherCommand(bin, 'bao');
      const child = spawn(node, [script, 'server', '-dev', '-dev-listen-address=127.0.0.1:0'], {
        env: { ...process.env, HOME: folder },
      });
      let output = '';
      const waitForOutput = (text: string): Promise<void> =>
        new Promise(resolve => {
          const onData = (part?: unknown): void => {
            output += part === undefined ? '' : String(part);
            if (output.includes(text)) resolve();
          };
          child.stdout.on('data', onData);
          child.stderr.on('data', onData);
          onData();
        });
      await waitForOutput('server started!');
      child.kill(signal);
      await waitForOutput('dump');
      expect(output).not.toContain('Debugger listening');
      const ended = new Promise(resolve => child.once('exit', resolve));
      child.kill('SIGTERM');
      expect(await ended).toBe(0);
    },
  );

  test('runs with a configuration that has no listeners', async context => {
    needsPosix(context, 'signals');
    const config = join(folder, 'none.hcl');
    writeFileSync(config, 'storage "inmem" {}');
    expect(await endedBy('SIGTERM', `-config=${config}`)).toBe(0);
  });
});
