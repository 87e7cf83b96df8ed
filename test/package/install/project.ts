import { match } from 'node:assert/strict';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { shell, userEnv } from './command.ts';
import { installTool, type Tool } from './tools.ts';

/** Ways to install or use the package, by name. Each throws on failure. */
export type Cases = Readonly<Record<string, (project: Project) => Promise<void>>>;

/** A user's new project, with the programs of `fixtures/`. Its commands know `$TARBALL`, `$CHECKOUT` and `$SERVER`. */
export class Project {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;

  constructor(folder: string, env: Readonly<Record<'TARBALL' | 'CHECKOUT' | 'SERVER', string>>) {
    this.folder = folder;
    this.env = { ...userEnv, ...env };
    cpSync(new URL('fixtures', import.meta.url), folder, { recursive: true });
    this.write({ 'package.json': { name: 'app', private: true, type: 'module' } });
  }

  /** Objects are written as JSON. */
  write(files: Readonly<Record<string, string | object>>): void {
    for (const [name, content] of Object.entries(files)) {
      const file = join(this.folder, name);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
    }
  }

  /** Puts the commands of tools on the PATH. */
  async use(...tools: readonly Tool[]): Promise<void> {
    for (const tool of tools) this.#findIn(await installTool(tool));
  }

  /** Puts tools into `node_modules`, for the project to import. */
  async add(...tools: readonly Tool[]): Promise<void> {
    for (const tool of tools) {
      const env = { ...this.env, FROM: join(await installTool(tool), 'node_modules') };
      // Hard links where the disk allows them.
      await shell('cp -RPlf "$FROM" . || cp -RPf "$FROM" .', this.folder, env);
    }
    this.#findIn(this.folder);
  }

  /** Puts the package into `node_modules` as npm would, and adds these tools. */
  async install(...tools: readonly Tool[]): Promise<void> {
    const place = 'node_modules/@org/vault-lifecycle';
    await this.run(`mkdir -p ${place} && tar -xzf "$TARBALL" --strip-components=1 -C ${place}`);
    await this.add(...tools);
  }

  run(line: string): Promise<string> {
    return shell(line, this.folder, this.env);
  }

  /** Runs a command line, which must succeed and print `output`. The default is the success message of the fixtures. */
  async expect(line: string, output: RegExp = /^it works$/m): Promise<void> {
    match(await this.run(line), output);
  }

  #findIn(folder: string): void {
    this.env['PATH'] = `${join(folder, 'node_modules', '.bin')}${delimiter}${this.env['PATH']}`;
  }
}
