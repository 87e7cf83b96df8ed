import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildSync, transformSync } from 'esbuild';
import type { ScriptedHolders } from '../../unit/node/keys/scripted-holders.ts';

const root = new URL('../../../', import.meta.url);
const relay = fileURLToPath(new URL('terminal-relay.py', import.meta.url));

/** Returns the first program of a page that contains these words. */
export function programOf(page: string, words: string): string {
  const text = readFileSync(new URL(`docs/${page}`, root), 'utf8');
  const code = [...text.matchAll(/^```ts\n(.*?)^```$/gms)].find(([block]) => block.includes(words))?.[1];
  if (code === undefined) throw new Error(`${page} has no program with "${words}"`);
  return code;
}

/** Bundles the sources into a folder, because compiling them for each of several hundred runs takes too long. */
export function bundleSources(outdir: string): void {
  const entryPoints = ['', 'lifecycle/', 'node/'].map(entry => fileURLToPath(`${root}src/${entry}index.ts`));
  const format = {
    format: 'esm',
    platform: 'node',
    target: 'node26',
    outExtension: { '.js': '.mjs' },
  } as const;
  buildSync({ entryPoints, outdir, bundle: true, splitting: true, ...format });
}

export interface TerminalRun {
  /** Everything that the terminal showed. */
  readonly shown: string;
  readonly code: number | null;
}

interface Options {
  /** The working directory. */
  readonly folder: string;
  /** The folder that `bundleSources` has filled. */
  readonly bundle: string;
  readonly holders: ScriptedHolders;
  /** The terminal is hung up where the holders would press Ctrl-C. */
  readonly hangsUp?: boolean;
}

/** Runs a program on a pseudo-terminal, where the scripted holders type at its prompts. Needs python3. */
export function runWithHolders(
  program: string,
  { folder, bundle, holders, hangsUp }: Options,
): Promise<TerminalRun> {
  const file = join(folder, 'program.mjs');
  const code = transformSync(program, { loader: 'ts' }).code.replaceAll(
    /@org\/vault-lifecycle(\/\w+)?/g,
    `${pathToFileURL(bundle)}$1/index.mjs`,
  );
  writeFileSync(file, code, { mode: 0o600 });
  const child = spawn('python3', [relay, process.execPath, file], {
    cwd: folder,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  return new Promise((resolve, reject) => {
    let shown = '';
    let handledLength = 0;
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      shown += text.replaceAll('\r', '');
      const prompt = shown.slice(handledLength);
      if (!/, paste .*: $/.test(prompt)) return;
      handledLength = shown.length;
      try {
        const typed = holders.respond(prompt);
        if (hangsUp && typed === '\u0003') child.stdin.end();
        else child.stdin.write(typed);
      } catch (error) {
        child.stdin.end();
        reject(error);
      }
    });
    child.once('error', reject).once('close', code => resolve({ shown, code }));
  });
}
