import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

function run(types: string, ...args: string[]): Promise<{ failed: boolean; output: string }> {
  const config = join(import.meta.dirname, 'planted/vitest.config.ts');
  const command = ['node_modules/vitest/vitest.mjs', 'run', '--config', config, ...args];
  const env = { ...process.env, NO_COLOR: '1', PLANTED_TYPES: types };
  return new Promise(resolve => {
    execFile(process.execPath, command, { env }, (error, out, err) =>
      resolve({ failed: error !== null, output: out + err }),
    );
  });
}

test('a planted wrong type fails the file that calls the method, without showing the value', async () => {
  const { failed, output } = await run(`
    declare module './src/sys/routes.ts' { interface SealStatus { readonly planted: string } }
    declare module './src/engines/identity/identity-types.ts' { interface Group { readonly name: 'planted' } }`);
  expect(failed).toBe(true);
  expect(output).toContain('Sys.sealStatus().planted: declared string, got nothing');
  expect(output).toMatch(/IdentityRecords<Group,.*\.write\(\)\.name: declared .*planted.*, got string/);
  expect(output).not.toMatch(/IdentityRecords<Entity|canary/);
});

test('a complete run fails for each method that no test has called', async () => {
  const { failed, output } = await run('');
  expect(failed).toBe(true);
  expect(output).toMatch(/FAILED: add a contract test .*Transit\.encrypt/);
  expect(output).not.toContain('Sys.sealStatus');
});

test('a filtered run passes although it leaves methods out', async () => {
  const { failed, output } = await run('', '-t', 'a client');
  expect(failed, output).toBe(false);
});
