import type { VaultClient } from '../../client.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { compareKeyGenerations, type KeyMark, parseMark } from '../key-generation/key-mark.ts';

/**
 * Servers do not record when key shares were created, so the date is kept in a policy that grants nothing.
 * Every cluster supports policies, and every backup includes them.
 */
const datePattern = /^# The key shares of this cluster were made at (\S+)\. This policy grants nothing\.$/m;
const markPattern = /^# Their mark: (\{.*\})$/m;

/**
 * Records today as the date of the shares.
 *
 * @param areNew - `false` if an earlier run made the shares valid. An existing date is then replaced only if
 *   it belongs to other shares.
 * @throws {@link InvalidInputError} if the policy has content that this function did not write.
 */
export async function writeShareDate(
  vault: VaultClient,
  policy: string,
  mark: KeyMark | undefined,
  areNew: boolean,
): Promise<void> {
  const before = await readPolicy(vault.withReads('leader'), policy, undefined);
  if (before.replace(datePattern, '').replace(markPattern, '').trim() !== '')
    throw new InvalidInputError(
      'datePolicy',
      `the policy "${policy}" has other content, and was not changed; choose an unused name`,
    );
  const dated = parseMark(JSON.parse(markPattern.exec(before)?.[1] ?? '{}'));
  if (!areNew && before !== '' && compareKeyGenerations(dated, mark) !== 'different') return;
  const at = new Date(vault.clock.nowMs()).toISOString();
  const date = `# The key shares of this cluster were made at ${at}. This policy grants nothing.\n`;
  await vault.sys.policies.write(policy, `${date}# Their mark: ${JSON.stringify(mark ?? {})}\n`);
}

export async function readShareDate(
  vault: VaultClient,
  policy: string,
  signal: AbortSignal | undefined,
): Promise<Date | undefined> {
  const at = Date.parse(datePattern.exec(await readPolicy(vault, policy, signal))?.[1] ?? '');
  return Number.isNaN(at) ? undefined : new Date(at);
}

async function readPolicy(
  vault: VaultClient,
  name: string,
  signal: AbortSignal | undefined,
): Promise<string> {
  try {
    return (await vault.sys.policies.read(name, { signal })).policy;
  } catch (error) {
    if (isVaultError(error, 'NOT_FOUND')) return '';
    throw error;
  }
}
