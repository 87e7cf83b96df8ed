import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { root } from '../install/pack.ts';
import { Project } from '../install/project.ts';
import type { Server } from './server.ts';
import type { RunOptions, Wine } from './wine.ts';

/** Tests by their titles. Each gets a new project, and throws on failure. */
export type Cases = Readonly<Record<string, (project: WineProject, server: Server) => Promise<void>>>;

interface NodeOptions extends Omit<RunOptions, 'cwd'> {
  readonly args?: readonly string[];
}

/** A project on drive C. It is installed and compiled on Linux, because Wine cannot start esbuild. */
export class WineProject extends Project {
  readonly wine: Wine;
  readonly windowsFolder: string;

  constructor(wine: Wine, name: string, tarball: string) {
    // Many profile folders have a space or a non-ASCII letter.
    const path = ['users', 'Zoë Smith', name];
    super(join(wine.driveC, ...path), { TARBALL: tarball, CHECKOUT: root, SERVER: '' });
    this.wine = wine;
    this.windowsFolder = ['C:', ...path].join('\\');
  }

  /** Runs TypeScript source with node.exe, and returns its output. */
  runSource(source: string, { args = [], ...options }: NodeOptions = {}): Promise<string> {
    this.write({ 'program.js': transformSync(source, { loader: 'ts', target: 'node26' }).code });
    return this.wine.run(['node.exe', 'program.js', ...args], { ...options, cwd: this.folder });
  }

  /** Runs a file of `programs/`. */
  runProgram(name: string, options?: NodeOptions): Promise<string> {
    return this.runSource(readFileSync(new URL(`programs/${name}.ts`, import.meta.url), 'utf8'), options);
  }
}
