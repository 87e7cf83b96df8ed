/** Builds programs from docs/database.md and examples/recipes/database, and starts them. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import { createDoomedFolder, removeDoomedFolder } from '../../../servers/reaper.ts';
import { run } from '../../../servers/run-command.ts';
import { StopPolling, waitUntil } from '../../../servers/wait-until.ts';
import { type Edits, edited } from '../../../support/edited.ts';
import type { Report } from './service.ts';

const page = readFileSync('docs/database.md', 'utf8');
const libraries = resolve('test/interop/libraries/node_modules');

/** The first block of the page that contains `words`, with the reader's edits. */
export function block(words: string, edits: Edits = {}): string {
  const code = [...page.matchAll(/^```\w+\n(.*?)^```$/gms)].find(([all]) => all.includes(words))?.[1];
  if (code === undefined) throw new Error(`the page has no block with ${words}`);
  return edited(`the block with ${words}`, code, edits);
}

export const recipeFile = (name: string): string => readFileSync(`examples/recipes/database/${name}`, 'utf8');

/** A recipe with the reader's edits. It uses the session of `service.ts` in place of its own. */
export function recipe(name: string, edits: Edits): string {
  return edited(name, recipeFile(name), { "import { session } from './session.js';": '', ...edits });
}

/** The SQL statement that the comment of a recipe requires. */
export function grantOf(name: string): string {
  const [grant] = /GRANT .*;/.exec(recipeFile(name)) ?? [];
  if (grant === undefined) throw new Error(`${name} has no GRANT`);
  return grant;
}

export interface Program {
  readonly name: string;
  readonly child: ChildProcess;
  send(command: string): Promise<Report>;
}

/** Waits until the program's report satisfies `done`, and returns that report. */
export async function until(
  program: Program,
  what: string,
  done: (report: Report) => boolean,
): Promise<Report> {
  const probe = async (): Promise<Report | false> => {
    const report = await program.send('report');
    return done(report) && report;
  };
  return await waitUntil(`${program.name}: ${what}`, probe, { everyMs: 250 });
}

export async function moreQueries(program: Program): Promise<Report> {
  const before = await program.send('report');
  return await until(program, 'more queries succeed', ({ queries }) => queries > before.queries + 50);
}

export interface Project extends Disposable {
  generatePrismaClient(): Promise<void>;
  /** Resolves when the program has sent its first message. */
  start(name: string, code: readonly string[], env: Record<string, string>): Promise<Program>;
}

/** A temporary folder in which the libraries are installed. */
export function createProject(): Project {
  const folder = createDoomedFolder();
  const children: ChildProcess[] = [];
  symlinkSync(libraries, join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  return {
    async generatePrismaClient() {
      cpSync(new URL('./schema.prisma', import.meta.url), join(folder, 'schema.prisma'));
      // Without these, the CLI checks for updates and downloads its engine for migrations.
      const env = { CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false' };
      const { code, output } = await run(join(libraries, '.bin/prisma'), ['generate'], { cwd: folder, env });
      if (code !== 0) throw new Error(output);
    },
    async start(name, code, env) {
      const outfile = join(folder, `${name}.js`);
      const given = `import { notes, serve, session } from '${resolve('test/interop/libraries/recipes/service.ts')}';`;
      // A bundle starts much faster than the sources under a loader.
      await build({
        stdin: { contents: [given, ...code].join('\n'), loader: 'ts', resolveDir: folder },
        outfile,
        bundle: true,
        format: 'esm',
        platform: 'node',
        packages: 'external',
        alias: {
          '@org/vault-lifecycle/engines': './src/engines/index.ts',
          '@org/vault-lifecycle/secrets': './src/secrets/index.ts',
        },
        tsconfigRaw: {}, // A reader's program does not have this project's tsconfig.json.
      });
      const child = fork(outfile, { execArgv: [], env, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
      let stderr = '';
      child.stderr?.on('data', chunk => {
        stderr = `${stderr}${chunk}`.slice(-2000);
      });
      children.push(child);
      const ended = new AbortController();
      child.once('exit', () => ended.abort(new Error(`${name} has exited: ${stderr}`)));
      const response = async (): Promise<Report> =>
        (await once(child, 'message', { signal: ended.signal }))[0];
      await response();
      return {
        name,
        child,
        async send(command) {
          if (!child.connected) throw new StopPolling(`${name} has exited: ${stderr}`);
          child.send(command);
          return await response();
        },
      };
    },
    [Symbol.dispose]() {
      for (const child of children) child.kill('SIGKILL');
      removeDoomedFolder(folder);
    },
  };
}
