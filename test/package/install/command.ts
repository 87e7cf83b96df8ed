import { execFile } from 'node:child_process';
import { delimiter } from 'node:path';

/** A user's shell: without what `npm run` has added about this checkout, and without their Vault settings. */
export const userEnv: NodeJS.ProcessEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(?:npm_(?!config_(?:registry|cache)$)|VAULT_|BAO_|INIT_CWD$|NODE_OPTIONS$)/.test(name),
    ),
  ),
  PATH: process.env['PATH']
    ?.split(delimiter)
    .filter(folder => !folder.endsWith('.bin'))
    .join(delimiter),
  NO_COLOR: '1',
  DO_NOT_TRACK: '1',
  DENO_NO_UPDATE_CHECK: '1',
  NEXT_TELEMETRY_DISABLED: '1',
  YARN_ENABLE_TELEMETRY: '0',
  // With `CI` set, Yarn would not write the first lock file.
  YARN_ENABLE_IMMUTABLE_INSTALLS: '0',
  npm_config_audit: 'false',
  npm_config_fund: 'false',
  npm_config_update_notifier: 'false',
  GIT_AUTHOR_NAME: 'test',
  GIT_AUTHOR_EMAIL: 'test@example.com',
  GIT_COMMITTER_NAME: 'test',
  GIT_COMMITTER_EMAIL: 'test@example.com',
};

/** Runs a line as a user would type it. Returns its output and then its error output; throws both when it fails. */
export function shell(line: string, cwd: string, env: NodeJS.ProcessEnv = userEnv): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('sh', ['-c', line], { cwd, env, timeout: 1_200_000, maxBuffer: 1 << 26 }, (error, out, err) => {
      if (error === null) resolve(out + err);
      else reject(new Error(`${line}: exited with ${error.signal ?? error.code}\n${out}${err}`));
    }).stdin?.end();
  });
}
