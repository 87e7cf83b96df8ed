/** Builds programs from the blocks of docs/database-libraries.md, and starts them. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { transformSync } from 'esbuild';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { run } from '../../servers/run-command.ts';
import { GiveUp } from '../../servers/wait-until.ts';
import type { Report } from './service.ts';

const page = readFileSync('docs/database-libraries.md', 'utf8');
const libraries = resolve('test/neighbours/node_modules');

/** The first block of the page that contains `words`, with the reader's edits. Each edit must apply. */
export function block(words: string, edits: Readonly<Record<string, string>> = {}): string {
  let code = [...page.matchAll(/^```\w+\n(.*?)^```$/gms)].find(([all]) => all.includes(words))?.[1];
  if (code === undefined) throw new Error(`the page has no block with ${words}`);
  for (const [from, to] of Object.entries(edits)) {
    if (!code.includes(from)) throw new Error(`the block with ${words} has no ${from}`);
    code = code.replace(from, to);
  }
  return code;
}

export interface Program {
  readonly name: string;
  readonly child: ChildProcess;
  ask(command: string): Promise<Report>;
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
      const file = join(folder, `${name}.ts`);
      const given = `import { serve, session } from '${new URL('./service.ts', import.meta.url)}';`;
      const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
      writeFileSync(file, transformSync([given, ...code].join('\n'), { loader: 'ts', tsconfigRaw }).code);
      const child = fork(file, { execArgv: ['--import', 'tsx'], env });
      children.push(child);
      const ended = new AbortController();
      child.once('exit', () => ended.abort(new Error(`${name} has exited`)));
      const response = async (): Promise<Report> =>
        (await once(child, 'message', { signal: ended.signal }))[0];
      await response();
      return {
        name,
        child,
        async ask(command) {
          if (!child.connected) throw new GiveUp(`${name} has exited`);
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
