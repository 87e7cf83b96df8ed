/** Runs the programs of the manual as the pages have them, each in a process of its own. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { VaultClient } from '../../../src/index.ts';
import { waitUntil } from '../../servers/wait-until.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

export interface Place {
  readonly folder: string;
  /** All variables that a program gets, so that it reaches no other server. */
  readonly env: Readonly<Record<string, string>>;
}

export const textOf = (page: string): string => readFileSync(join(root, 'docs', page), 'utf8');

/** The first code block after the line that begins with these words. */
export function blockOf(page: string, words: string): { language: string; code: string } {
  const [, language, code] = /^```(\w+)\n(.*?)\n```$/ms.exec(textOf(page).split(`\n${words}`)[1] ?? '') ?? [];
  if (language === undefined || code === undefined) throw new Error(`${page} has no code after "${words}"`);
  return { language, code };
}

/** Sets up an empty server and an empty folder as the programs expect. */
export async function prepare(address: string, token: string, folder: string): Promise<Place> {
  const vault = new VaultClient({ address, token });
  await vault.sys.mounts.disable('secret');
  await vault.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  await waitUntil('KV 2 is ready', () => vault.read('secret/config'));
  await vault.sys.mounts.enable('kv', { type: 'kv' });
  const rule = '{ capabilities = ["create", "read", "update", "delete", "list"] }';
  await vault.sys.policies.write('app', `path "secret/*" ${rule}\npath "kv/*" ${rule}`);
  await vault.sys.auth.enable('approle', { type: 'approle' });
  const [ROLE_ID, SECRET_ID] = ['my-role-id', 'my-secret-id'];
  await vault.write('auth/approle/role/app', { role_id: ROLE_ID, token_policies: ['app'], token_ttl: '1h' });
  await vault.write('auth/approle/role/app/custom-secret-id', { secret_id: SECRET_ID });

  const place = { folder, env: { VAULT_ADDR: address, VAULT_TOKEN: token, ROLE_ID, SECRET_ID } };
  writeFileSync(join(folder, '.env'), 'DATABASE_USER=orders\nGREETING="hello # world" # a comment\n');
  await outputOf(blockOf('migration.md', 'Run this once'), place);
  return place;
}

/** MSW loads a file beside its own, so it cannot be bundled. */
export const mswEntries: readonly (readonly [string, string])[] = ['msw', 'msw/node'].map(
  name => [name, import.meta.resolve(name)] as const,
);

/** Returns what a program prints. This package comes from the sources, others from the folder's `node_modules`. */
export async function outputOf(
  { language, code }: { language: string; code: string },
  { folder, env }: Place,
): Promise<string> {
  const file = join(folder, language === 'sh' ? 'program.sh' : 'program.mjs');
  if (language === 'ts') {
    const stdin = { contents: code, loader: 'ts', resolveDir: root } as const;
    // For dotenv, which is CommonJS.
    const banner = {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    };
    await build({
      stdin,
      alias: Object.fromEntries(mswEntries),
      external: mswEntries.map(([, url]) => url),
      banner,
      outfile: file,
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node26',
    });
  } else writeFileSync(file, code);
  const { stdout } = await promisify(execFile)(language === 'sh' ? 'sh' : process.execPath, [file], {
    cwd: folder,
    env: { ...env, HOME: folder, PATH: folder + delimiter + process.env.PATH },
  });
  return stdout.trimEnd();
}
