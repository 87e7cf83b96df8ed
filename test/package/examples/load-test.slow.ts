import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { failureOf } from '../../support/failure.ts';

it('example 08-load-test sends requests at --rate, prints latency percentiles and errors, and deletes its secret', async () => {
  const { url, close } = await createFakeVault({ rootToken: 'root' }).listen();
  onTestFinished(close);
  const root = new VaultClient({ address: url, token: 'root' });
  await root.sys.policies.write(
    'create-once',
    'path "secret/*" { capabilities = ["create", "read", "delete"] }',
  );
  const { client_token } = await root.auth.token.create({ policies: ['create-once'] });
  const args = ['--import', 'tsx', 'examples/08-load-test.ts', '--rate', '40', '--seconds', '1'];
  const cwd = fileURLToPath(new URL('../../..', import.meta.url));
  const env = { VAULT_ADDR: url, VAULT_TOKEN: client_token };
  expect(await failureOf(promisify(execFile)(process.execPath, args, { cwd, env }))).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(
      /read +36( +\d+\.\d){4}\n +write +0( +-){4}\nerrors: 4 write PERMISSION_DENIED\n$/,
    ),
  });
  const mistyped = promisify(execFile)(process.execPath, [...args, '--mount', 'secrets'], { cwd, env });
  expect(await failureOf(mistyped)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^.*permission denied.*\nFlags: .*\n$/),
  });
  expect(await root.kv('secret').list()).toEqual([]);
});
