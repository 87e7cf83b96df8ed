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
    checkJob(project, server, ['deploy'], ['two words', 'a&b', 'C:\\out\\', '']),
  'the CI example passes the secret, arguments and exit code of npm run': (project, server) =>
    checkJob(project, server, ['npm', 'run', '--silent', 'deploy', '--'], ['production']),
};

async function checkJob(
  project: WineProject,
  { vault, env }: Server,
  command: readonly string[],
  args: readonly string[],
): Promise<void> {
  project.write({
    'package.json': { type: 'module', scripts: { deploy: 'node print.js' } },
    '.npmrc': 'offline=true\nupdate-notifier=false\n',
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
    // Wine's cmd.exe echoes the comment at the top of npm.cmd.
    const lastLine = output.trim().split('\n').at(-1)!;
    deepEqual(JSON.parse(lastLine), { DEPLOY_KEY: 'example', canLogIn: false, args });
  } finally {
    await vault.sys.auth.disable('jwt');
  }
}
