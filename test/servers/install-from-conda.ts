import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { type Flavor, serversFolder } from './flavors.ts';
import { lockFolder } from './lock-folder.ts';
import { run } from './run-command.ts';

/**
 * Installs conda-forge's build of Vault with micromamba. About 80 MB to fetch, 400 MB on disk.
 *
 * @returns the folder that holds the binary.
 */
export async function installFromConda(
  { id, version }: Flavor,
  workDir: string,
  log: (line: string) => void,
): Promise<string> {
  const prefix = join(workDir, 'conda');
  log(`${id}: fetching its package (80 MB) with micromamba`);
  await condaCreate(prefix, 'vault', version);
  const outputDir = join(workDir, 'made');
  mkdirSync(outputDir);
  renameSync(join(prefix, 'bin', 'vault'), join(outputDir, 'vault'));
  return outputDir;
}

/** Returns the folder with the programs of a package, which is installed beside the servers the first time. */
export async function condaPrograms(name: string, version: string): Promise<string> {
  const prefix = join(serversFolder, `${name}-${version}`);
  mkdirSync(serversFolder, { recursive: true });
  const unlock = await lockFolder(`${prefix}.lock`, () => {});
  try {
    if (!existsSync(join(prefix, 'bin'))) await condaCreate(prefix, name, version);
  } finally {
    unlock();
  }
  return join(prefix, 'bin');
}

/** Installs one package of conda-forge, without its dependencies, into the folder `prefix`. */
export async function condaCreate(prefix: string, name: string, version: string): Promise<void> {
  const create = ['create', '--yes', '--no-deps', '--override-channels', '--channel', 'conda-forge'];
  const { code, output, missing } = await run('micromamba', [
    ...create,
    '--prefix',
    prefix,
    `${name}==${version}`,
  ]);
  if (missing) throw new Error(`${name} ${version} comes from conda-forge: no micromamba on the PATH`);
  if (code !== 0) throw new Error(`micromamba could not install ${name} ${version}: ${output}`);
}
