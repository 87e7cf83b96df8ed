import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { Flavor } from './flavors.ts';
import { run } from './run-command.ts';

/**
 * Gets conda-forge's build of Vault with micromamba. About 80 MB to fetch, 400 MB on disk.
 *
 * @returns the folder that holds the binary.
 */
export async function installFromConda(
  { id, version }: Flavor,
  workshop: string,
  say: (line: string) => void,
): Promise<string> {
  const prefix = join(workshop, 'conda');
  say(`${id}: fetching its package (80 MB) with micromamba`);
  const create = [
    'create',
    '--quiet',
    '--yes',
    '--no-deps',
    '--override-channels',
    '--channel',
    'conda-forge',
  ];
  const { code, output, missing } = await run('micromamba', [
    ...create,
    '--prefix',
    prefix,
    `vault==${version}`,
  ]);
  if (missing) throw new Error(`Vault ${version} comes from conda-forge: no micromamba on the PATH`);
  if (code !== 0) throw new Error(`micromamba could not install vault ${version}: ${output}`);
  const made = join(workshop, 'made');
  mkdirSync(made);
  renameSync(join(prefix, 'bin', 'vault'), join(made, 'vault'));
  return made;
}
