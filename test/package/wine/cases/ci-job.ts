import { deepEqual } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jwtIssuer } from '../../../support/logins/jwt-issuer.ts';
import type { Server } from '../server.ts';
import type { Cases, WineProject } from '../wine-project.ts';

export const ciJob: Cases = {
  'the CI example passes the secret, arguments and exit code of an .exe': (project, server) =>
    checkJob(project, server, ['node', 'print.js'], ['two words', 'a&b', '"quoted"', '%PATH%', '']),
  'the CI example passes the secret, arguments and exit code of a .cmd': (project, server) =>
    checkJob(project, server, ['deploy'], ['run', 'two words', 'a&b']),
};

async function checkJob(
  project: WineProject,
  { vault, env }: Server,
  command: readonly string[],
  args: readonly string[],
): Promise<void> {
  project.write({
    // Wine's cmd.exe cannot run npm.cmd. Like that file, this one is on the PATH and passes its arguments to Node.
    'bin/deploy.cmd': '@node print.js %*\r\n',
    'print.js': `
      const { DEPLOY_KEY, VAULT_ID_TOKEN } = process.env;
      console.log(JSON.stringify({ DEPLOY_KEY, canLogIn: !!VAULT_ID_TOKEN, args: process.argv.slice(2) }));
      process.exitCode = 7;`,
  });
  const issuer = jwtIssuer();
  await vault.sys.auth.enable('jwt', { type: 'jwt' });
  try {
    await vault.write('auth/jwt/config', { jwt_validation_pubkeys: [issuer.publicPem] });
    const role = { role_type: 'jwt', user_claim: 'sub', bound_audiences: ['vault'], token_policies: ['app'] };
    await vault.write('auth/jwt/role/deploy', role);
    await vault.kv('secret').write('deploy', { key: 'example' });
    const example = join(project.folder, 'node_modules/@org/vault-lifecycle/examples/ci-job/with-secrets.ts');
    const output = await project.runSource(readFileSync(example, 'utf8'), {
      args: [...command, ...args],
      env: {
        ...env,
        VAULT_ID_TOKEN: issuer.sign({ sub: 'job', aud: ['vault'] }),
        WINEPATH: `C:\\nodejs;${project.windowsFolder}\\bin`,
      },
      code: 7,
    });
    deepEqual(JSON.parse(output), { DEPLOY_KEY: 'example', canLogIn: false, args });
  } finally {
    await vault.sys.auth.disable('jwt');
  }
}
