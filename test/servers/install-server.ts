import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildVault } from './build-vault.ts';
import type { Flavor, FlavorId } from './flavors.ts';
import { failureNote, flavors, serverBinary, serversFolder } from './flavors.ts';
import { installFromConda } from './install-from-conda.ts';
import { installOpenBao } from './install-openbao.ts';
import { lockFolder } from './lock-folder.ts';
import { onExit } from './on-exit.ts';
import { run } from './run-command.ts';

const installers = { wheel: installOpenBao, go: buildVault, conda: installFromConda };

export interface InstallResult {
  readonly id: FlavorId;
  readonly path: string;
  /** The first line that `<binary> version` prints. */
  readonly says: string;
  readonly wasThere: boolean;
}

/**
 * Installs one server into `.servers/` unless it is there already, and verifies the version of the binary.
 *
 * An installed server needs no network. The binary is prepared in a temporary folder and moved into place after
 * verification, so a killed run leaves no partial installation. Concurrent runs wait for each other.
 *
 * @throws an `Error` with the exact reason, which is also saved for the summary of later test runs.
 */
export async function installServer(
  id: FlavorId,
  log: (line: string) => void = () => {},
): Promise<InstallResult> {
  const flavor = flavors[id];
  const path = serverBinary(id);
  const known = await verifyBinary(flavor, path);
  if (known !== undefined) return { id, path, says: known, wasThere: true };
  mkdirSync(serversFolder, { recursive: true });
  const unlock = await lockFolder(join(serversFolder, `${id}.lock`), () =>
    log(`${id}: another run is installing it, waiting`),
  );
  try {
    const meanwhile = await verifyBinary(flavor, path);
    if (meanwhile !== undefined) return { id, path, says: meanwhile, wasThere: true };
    return { id, path, says: await getServer(flavor, log), wasThere: false };
  } finally {
    unlock();
  }
}

async function getServer(flavor: Flavor, log: (line: string) => void): Promise<string> {
  const { id } = flavor;
  const note = failureNote(id);
  rmSync(note, { force: true });
  for (const left of readdirSync(serversFolder)) {
    // These are leftovers of a killed run, because only the holder of the lock installs.
    if (left.startsWith(`${id}.new-`)) rmSync(join(serversFolder, left), { recursive: true, force: true });
  }
  const workDir = mkdtempSync(join(serversFolder, `${id}.new-`));
  const clean = (): void => rmSync(workDir, { recursive: true, force: true, maxRetries: 5 });
  const cancelCleanup = onExit(clean);
  try {
    const outputDir = await installers[flavor.source](flavor, workDir, log);
    const binary = join(outputDir, flavor.product === 'openbao' ? binaryName('bao') : binaryName('vault'));
    const { code, output } = await run(binary, ['version']);
    if (code !== 0 || !output.includes(flavor.proof)) {
      throw new Error(
        `'version' of the binary should name ${flavor.proof} but gave exit code ${code} and: ${output}`,
      );
    }
    rmSync(join(serversFolder, id), { recursive: true, force: true });
    renameSync(outputDir, join(serversFolder, id));
    return firstLine(output);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    writeFileSync(note, `${reason}\n`);
    throw error;
  } finally {
    cancelCleanup();
    clean();
  }
}

/** Returns the version line if the binary exists and is the expected one. */
async function verifyBinary(flavor: Flavor, path: string): Promise<string | undefined> {
  if (!existsSync(path)) return undefined;
  const { code, output } = await run(path, ['version']);
  return code === 0 && output.includes(flavor.proof) ? firstLine(output) : undefined;
}

function binaryName(name: string): string {
  return process.platform === 'win32' ? `${name}.exe` : name;
}

function firstLine(text: string): string {
  return text.trim().split('\n')[0] ?? '';
}
