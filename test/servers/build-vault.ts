import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Flavor } from './flavors.ts';
import { run } from './run-command.ts';

/**
 * Builds HashiCorp Vault with Go, as the tool of `test/servers/vault/go.mod`; about five minutes on two cores when
 * Go's build cache is empty, 140 MB on disk. `minimal` keeps approle, cert, jwt, oidc, userpass, kv, pki, ssh,
 * transit and raft.
 *
 * Vault is under the Business Source License. It is built only for tests and stays on this machine: no
 * package, image or archive of this project may contain it.
 *
 * @returns the folder that holds the binary.
 */
export async function buildVault(
  flavor: Flavor,
  workDir: string,
  log: (line: string) => void,
): Promise<string> {
  const go = await run('go', ['version']);
  if (go.code !== 0) {
    throw new Error(
      `Vault is built from source and needs Go: ${go.missing ? 'no go on the PATH' : go.output}`,
    );
  }
  log(`${flavor.id}: building it with ${go.output} (minutes, unless Go's build cache has it)`);
  const outputDir = join(workDir, 'made');
  mkdirSync(outputDir);
  const binary = join(outputDir, process.platform === 'win32' ? 'vault.exe' : 'vault');
  const { code, output } = await run(
    'go',
    [
      'build',
      '-tags',
      'minimal',
      '-trimpath',
      '-ldflags',
      '-s -w',
      '-o',
      binary,
      'github.com/hashicorp/vault',
    ],
    { cwd: fileURLToPath(new URL('./vault/', import.meta.url)) },
  );
  if (code !== 0) throw new Error(`go could not build Vault ${flavor.version}: ${output}`);
  return outputDir;
}
