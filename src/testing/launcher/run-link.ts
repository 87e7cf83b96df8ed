import { lstatSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createFolder } from './create-folder.ts';
import { flavorOfCommand } from './flavor-of-name.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { systemError } from './server-options.ts';

const header = '#!/bin/sh\n# Written by "vault-fake link".\n';

/**
 * Writes the commands `vault` and `bao` into a folder. They are scripts, because a symbolic link loses its name in the
 * shims of pnpm and cannot point into the zip files of Yarn.
 */
export function runLink(args: readonly string[], launcher: string, io: LauncherIo): number {
  const [folder = ''] = args;
  if (args.length !== 1 || folder === '' || folder.startsWith('-')) {
    throw new LauncherProblem(
      'vault-fake: link takes one folder, for example: npx @org/vault-lifecycle link test/bin',
    );
  }
  const commands = Object.entries(flavorOfCommand).map(([name, flavor]) => ({
    name,
    file: join(folder, name),
    flavor,
  }));
  try {
    for (const { file } of commands) checkNotForeign(file);
    const quoted = `'${realpathSync(launcher).replaceAll("'", `'\\''`)}'`;
    createFolder(folder);
    for (const { name, file, flavor } of commands) {
      const script = `${header}export VAULT_FAKE_COMMAND=${name} VAULT_FAKE_FLAVOR="\${VAULT_FAKE_FLAVOR:-${flavor}}"\nexec node ${quoted} "$@"\n`;
      writeFileSync(file, script, { mode: 0o755 });
      io.out(`${file}: ${flavor}\n`);
    }
  } catch (error) {
    if (error instanceof LauncherProblem) throw error;
    throw new LauncherProblem(`vault-fake: ${systemError('write', folder, error)}`);
  }
  return 0;
}

/** Whether this file, which must exist, is one that `link` wrote. */
export function isLinkScript(file: string): boolean {
  const found = lstatSync(file);
  return found.isFile() && found.size < 8192 && readFileSync(file, 'utf8').startsWith(header);
}

/** Throws for a file that `link` did not write, because it may be the real binary or a link to it. */
function checkNotForeign(file: string): void {
  if (lstatSync(file, { throwIfNoEntry: false }) === undefined || isLinkScript(file)) return;
  throw new LauncherProblem(`vault-fake: ${file} already exists; remove it or choose another folder`);
}
