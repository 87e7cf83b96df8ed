import { printable } from '../audit/caller.ts';
import { isIncomplete } from '../audit/data-loss.ts';
import { type AuditLogEntry, isEntry } from '../audit/entry.ts';
import { InvalidInputError } from '../core/errors.ts';
import { readOptions } from '../core/options/read-options.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { hclString } from '../hcl/index.ts';
import { type Need, type Needs, readNeeds } from './needs.ts';
import { type CallerFilter, UsedAccess } from './used-access.ts';

/**
 * Generates a least-privilege policy in HCL from the paths and operations that a role used in an audit log.
 * Denied requests and requests that need no policy are ignored. It sends no requests.
 *
 * **The result can allow more than the policy that it replaces**, and ends with a comment that says so. A log
 * does not show constraints such as `allowed_parameters`, `max_wrapping_ttl` or `control_group`, so copy them
 * from the old policy. Every caller gets what any of them did, also through a templated path or another
 * policy, such as `default`. Wherever `create` is allowed, so is `update`.
 *
 * See `docs/monitoring.md#write-a-policy-from-the-log`.
 *
 * @throws {@link InvalidInputError} if the log has no matching allowed request, or has a path that a server
 *   would interpret as a pattern.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 *
 * console.log(await leastPolicy(readAuditLog(createReadStream('audit.log')), { role: 'shop' }));
 * ```
 */
export function leastPolicy(entries: AsyncIterable<AuditLogEntry>, options?: CallerFilter): Promise<string>;
/**
 * Generates a least-privilege policy in HCL from an array of audit log entries. As its last comment says, it
 * can allow more than the policy that it replaces. It sends no requests.
 */
export function leastPolicy(entries: readonly AuditLogEntry[], options?: CallerFilter): string;
/**
 * Generates a least-privilege policy in HCL that allows the given operations. It has one block for each path,
 * sorted and without wildcards. It sends no requests.
 *
 * `create` implies `update`, because the same write is an update the second time. The blocks have no
 * constraints such as `allowed_parameters`, so copy those from any policy that the result replaces.
 *
 * @throws {@link InvalidInputError} for a path that a server would interpret as a wildcard or a template.
 *
 * @example
 * ```ts
 * const fake = createFakeVault();
 * const client = new VaultClient(fake.clientOptions);
 * await client.kv('secret').write('app', { mode: 'on' });
 * console.log(leastPolicy(fake.requests.needs()));
 * ```
 */
export function leastPolicy(needs: Needs): string;
export function leastPolicy(
  input: Needs | readonly AuditLogEntry[] | AsyncIterable<AuditLogEntry>,
  options?: CallerFilter,
): string | Promise<string> {
  if (Symbol.asyncIterator in propertiesOf(input))
    return policyOfLog(input as AsyncIterable<unknown>, options);
  const choosesCallers = (options?.role ?? options?.policy) !== undefined;
  if (!Array.isArray(input) || !(isEntry(input[0]) || choosesCallers)) {
    // Needs have no callers to choose from.
    readOptions<object>('leastPolicy', options, {}, arguments[2]);
    return writePolicy(input as Needs);
  }
  const used = new UsedAccess(options);
  for (const entry of input) used.add(entry);
  return writePolicy(used.needs()) + mayAllowMore;
}

/**
 * A log shows which requests were allowed, but not which would have been denied. This comment comes last,
 * because a comment in the first line means that the log is incomplete.
 */
const mayAllowMore = `
# Review this policy, because it can allow more than the one that it replaces:
# - It has no constraints. Copy allowed_parameters, denied_parameters, required_parameters,
#   min_wrapping_ttl, max_wrapping_ttl, control_group and any others from the old policy.
# - Every caller gets what any of them did, also through a templated path or another policy.
# - Wherever it allows create, it also allows update.
`;

async function policyOfLog(entries: AsyncIterable<unknown>, options?: CallerFilter): Promise<string> {
  const used = new UsedAccess(options);
  for await (const entry of entries) used.add(entry);
  const warning =
    '# Incomplete: entries of the audit log may be missing, so this policy may allow too little.\n';
  return (isIncomplete(entries) ? warning : '') + writePolicy(used.needs()) + mayAllowMore;
}

function writePolicy(needs: Needs): string {
  const requested = readNeeds(needs);
  const impliedUpdates = requested
    .filter(need => need.capabilities.includes('create'))
    .map(({ path }): Need => ({ path, capabilities: ['update'] }));
  // Servers reject an empty policy, but accept one that has only a comment.
  return (
    readNeeds([...requested, ...impliedUpdates])
      .map(writeBlock)
      .join('\n') || '# Allows nothing.\n'
  );
}

function writeBlock({ path, capabilities }: Need): string {
  if (/\*$|(^|\/)\+(\/|$)|\+\*|\{\{|\}\}/.test(path)) {
    throw new InvalidInputError(
      'needs',
      `a policy would read ${printable(JSON.stringify(path))} as a pattern; leave it out, and write its block yourself`,
    );
  }
  // Control characters are escaped, because clients control the paths in a log and people read the policy in
  // a terminal.
  const quoted = hclString(path).replace(
    /[\p{Cc}\p{Cf}]/gu,
    character => `\\U${character.codePointAt(0)?.toString(16).padStart(8, '0')}`,
  );
  return `path ${quoted} {\n  capabilities = [${capabilities.map(hclString).join(', ')}]\n}\n`;
}
