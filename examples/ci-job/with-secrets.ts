import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { basename, delimiter, extname, resolve } from 'node:path';
import { openSession, VaultClient } from '@org/vault-lifecycle';
import { jwt } from '@org/vault-lifecycle/auth/methods';
import { envCredential, fromEnv, githubActionsIdToken } from '@org/vault-lifecycle/node';

const [command, ...args] = process.argv.slice(2);
if (command === undefined) throw new Error('usage: tsx with-secrets.ts COMMAND [ARGUMENT...]');

// The command does not inherit what it would need to log in.
const { VAULT_ID_TOKEN, ACTIONS_ID_TOKEN_REQUEST_URL, ACTIONS_ID_TOKEN_REQUEST_TOKEN, ...env } = process.env;

async function readDeployKey(): Promise<string> {
  // GitHub issues a JWT on request. GitLab puts it into a variable.
  const github = ACTIONS_ID_TOKEN_REQUEST_URL;
  const login = jwt({
    role: 'deploy',
    jwt: github ? githubActionsIdToken({ audience: 'vault' }) : envCredential('VAULT_ID_TOKEN'),
  });
  await using session = await openSession(new VaultClient(fromEnv()), login); // revoked on return
  const { data } = await session.vault.kv('secret').get('deploy');
  if (typeof data.key !== 'string') throw new Error('secret/deploy has no field "key"');
  return data.key;
}

/** On Windows, commands such as `npm` are batch files, which need a shell. Returns the line for it. */
function batchLine(name: string): string | undefined {
  if (process.platform !== 'win32') return undefined;
  const folders = name === basename(name) ? [...(process.env.PATH ?? '').split(delimiter), '.'] : ['.'];
  const endings = extname(name) ? [''] : ['.com', '.exe', '.bat', '.cmd'];
  const file = folders.flatMap(folder => endings.map(end => resolve(folder, name + end))).find(existsSync);
  if (file === undefined || !/\.(bat|cmd)$/i.test(file)) return undefined;
  // The shell interprets these characters even between quotes.
  if (args.some(arg => /["%\r\n]/.test(arg)))
    throw new Error(`${name} is a batch file; pass a value with ", % or a line break in a variable`);
  return [file, ...args].map(word => `"${word.replace(/\\+$/, '$&$&')}"`).join(' ');
}

const shellLine = batchLine(command);
const DEPLOY_KEY = await readDeployKey();
if (env.GITHUB_ACTIONS) {
  // Tells the runner to mask each line of the key in the log.
  for (const line of DEPLOY_KEY.match(/[^\r\n]+/g) ?? [])
    console.log(`::add-mask::${line.replaceAll('%', '%25')}`);
}

const options = { stdio: 'inherit', env: { ...env, DEPLOY_KEY } } as const;
const child = shellLine ? spawn(shellLine, { ...options, shell: true }) : spawn(command, args, options);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
const [code] = await once(child, 'exit');
process.exitCode = code ?? 1;
