import { cpSync, existsSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shell } from './command.ts';

export const root: string = fileURLToPath(new URL('../../..', import.meta.url));

/** Copies what a clone would have, with the changes that are not committed yet and without the tests. */
export async function copySources(to: string): Promise<void> {
  const listed = await shell("git ls-files -z --cached --others --exclude-standard -- ':!test'", root);
  for (const file of listed.split('\0')) {
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(to, file));
  }
}

/** Builds and packs in a copy, because other tests read `dist/`. Returns the tarball, which is in `folder`. */
export async function pack(folder: string): Promise<string> {
  const copy = join(folder, 'sources');
  await copySources(copy);
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  await shell('npm pack --pack-destination ..', copy);
  return join(folder, readdirSync(folder).find(name => name.endsWith('.tgz'))!);
}
