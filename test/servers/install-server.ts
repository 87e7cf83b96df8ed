import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildVault } from './build-vault.ts';
import type { Flavor, FlavorId } from './flavors.ts';
import { failureNote, flavors, serverBinary, serversFolder } from './flavors.ts';
import { installFromConda } from './install-from-conda.ts';
import { installOpenBao } from './install-openbao.ts';
import { lockFolder } from './lock-folder.ts';
import { run } from './run-command.ts';

const installers = { wheel: installOpenBao, go: buildVault, conda: installFromConda };

export interface InstallResult {
  readonly id: FlavorId;
  readonly path: string;
  /** What the binary says of itself, one line. */
  readonly says: string;
  readonly wasThere: boolean;
}

/**
 * Puts one server into `.servers/`, or finds it there, and proves that the binary is the one that was meant.
 *
 * Without network when it is there already. It is made in a folder beside its place and moved in when proved, so
 * a killed run leaves nothing half done; two runs at once wait for each other.
 *
 * @throws an `Error` whose message is the exact reason, which is also kept for the end of later test runs.
 */
export async function installServer(
  id: FlavorId,
  say: (line: string) => void = () => {},
): Promise<InstallResult> {
  const flavor = flavors[id];
  const path = serverBinary(id);
  const known = await prove(flavor, path);
  if (known !== undefined) return { id, path, says: known, wasThere: true };
  mkdirSync(serversFolder, { recursive: true });
  const unlock = await lockFolder(join(serversFolder, `${id}.lock`), () =>
    say(`${id}: another run is getting it, waiting`),
  );
  try {
    const meanwhile = await prove(flavor, path);
    if (meanwhile !== undefined) return { id, path, says: meanwhile, wasThere: true };
    return { id, path, says: await getServer(flavor, say), wasThere: false };
  } finally {
    unlock();
  }
}

async function getServer(flavor: Flavor, say: (line: string) => void): Promise<string> {
  const { id } = flavor;
  const note = failureNote(id);
  rmSync(note, { force: true });
  for (const left of readdirSync(serversFolder)) {
    // Of a run that was killed: whoever holds the lock is the only one at work.
    if (left.startsWith(`${id}.new-`)) rmSync(join(serversFolder, left), { recursive: true, force: true });
  }
  const workshop = mkdtempSync(join(serversFolder, `${id}.new-`));
  const clean = (): void => rmSync(workshop, { recursive: true, force: true, maxRetries: 5 });
  process.once('exit', clean);
  try {
    const made = await installers[flavor.source](flavor, workshop, say);
    const binary = join(made, flavor.product === 'openbao' ? binaryName('bao') : binaryName('vault'));
    const { code, output } = await run(binary, ['version']);
    if (code !== 0 || !output.includes(flavor.proof)) {
      throw new Error(
        `'version' of the binary should name ${flavor.proof} but gave exit code ${code} and: ${output}`,
      );
    }
    rmSync(join(serversFolder, id), { recursive: true, force: true });
    renameSync(made, join(serversFolder, id));
    return firstLine(output);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    writeFileSync(note, `${reason}\n`);
    throw error;
  } finally {
    process.off('exit', clean);
    clean();
  }
}

/** What the binary says of itself when it is there and the right one. */
async function prove(flavor: Flavor, path: string): Promise<string | undefined> {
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
