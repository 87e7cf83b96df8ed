import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';

/**
 * Servers do not keep when key shares were made. A policy does: every cluster has them, they are in each backup, and this
 * one grants nothing.
 */
const datePattern = /^# The key shares of this cluster were made at (\S+)\. This policy grants nothing\.$/m;

export async function writeShareDate(vault: VaultClient, policy: string): Promise<void> {
  const at = new Date(vault.clock.nowMs()).toISOString();
  await vault.sys.policies.write(
    policy,
    `# The key shares of this cluster were made at ${at}. This policy grants nothing.\n`,
  );
}

export async function readShareDate(
  vault: VaultClient,
  policy: string,
  signal: AbortSignal | undefined,
): Promise<Date | undefined> {
  try {
    const { policy: text } = await vault.sys.policies.read(policy, { signal });
    const at = Date.parse(datePattern.exec(text)?.[1] ?? '');
    return Number.isNaN(at) ? undefined : new Date(at);
  } catch (error) {
    if (isVaultError(error, 'NOT_FOUND')) return undefined;
    throw error;
  }
}
