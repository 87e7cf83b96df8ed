import { printable } from '../audit/caller.ts';
import { isIncomplete } from '../audit/data-loss.ts';
import { type AuditLogEntry, isEntry } from '../audit/entry.ts';
import { InvalidInputError } from '../core/errors.ts';
import { hclString } from '../hcl/index.ts';
import { type Need, type Needs, readNeeds } from './needs.ts';
import { UsedAccess, type WhoseRequests } from './used-access.ts';

/**
 * Returns the HCL of a policy that allows what a role did in an audit log, and nothing else. Denied requests are left
 * out, and so are those that need no policy. If the log may have lost entries, a comment in the first line says so.
 * Sends nothing.
 *
 * @throws {@link InvalidInputError} if no request counts, and for a path that a server would read as a pattern.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 *
 * console.log(await leastPolicy(readAuditLog(createReadStream('audit.log')), { role: 'shop' }));
 * ```
 */
export function leastPolicy(entries: AsyncIterable<AuditLogEntry>, options?: WhoseRequests): Promise<string>;
/** Returns the HCL of a policy that allows what a role did in these entries of an audit log. Sends nothing. */
export function leastPolicy(entries: readonly AuditLogEntry[], options?: WhoseRequests): string;
/**
 * Returns the HCL of a policy that allows these calls and no others: one block for each path, sorted, without
 * wildcards. `create` brings `update` with it, because the same write is an update the second time. Sends nothing.
 *
 * @throws {@link InvalidInputError} for a path that a server would read as a wildcard or a template.
 *
 * @example
 * ```ts
 * const fake = createFakeVault({ rootToken: 'root' });
 * const client = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
 * await client.kv('secret').write('app', { mode: 'on' });
 * console.log(leastPolicy(fake.requests.needs()));
 * ```
 */
export function leastPolicy(needs: Needs): string;
export function leastPolicy(
  input: Needs | readonly AuditLogEntry[] | AsyncIterable<AuditLogEntry>,
  options?: WhoseRequests,
): string | Promise<string> {
  if (Symbol.asyncIterator in Object(input)) return policyOfLog(input as AsyncIterable<unknown>, options);
  const choosesCallers = (options?.role ?? options?.policy) !== undefined;
  if (!Array.isArray(input) || !(isEntry(input[0]) || choosesCallers)) return writePolicy(input as Needs);
  const used = new UsedAccess(options);
  for (const entry of input) used.add(entry);
  return writePolicy(used.needs());
}

async function policyOfLog(entries: AsyncIterable<unknown>, options?: WhoseRequests): Promise<string> {
  const used = new UsedAccess(options);
  for await (const entry of entries) used.add(entry);
  const warning =
    '# Incomplete: entries of the audit log may be missing, so this policy may allow too little.\n';
  return (isIncomplete(entries) ? warning : '') + writePolicy(used.needs());
}

function writePolicy(needs: Needs): string {
  const once = readNeeds(needs);
  const again = once
    .filter(need => need.capabilities.includes('create'))
    .map(({ path }): Need => ({ path, capabilities: ['update'] }));
  // servers refuse an empty policy
  return (
    readNeeds([...once, ...again])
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
  // A path from a log is any client's text, and people read the policy on a terminal.
  const quoted = hclString(path).replace(
    /[\p{Cc}\p{Cf}]/gu,
    sign => `\\U${sign.codePointAt(0)?.toString(16).padStart(8, '0')}`,
  );
  return `path ${quoted} {\n  capabilities = [${capabilities.map(hclString).join(', ')}]\n}\n`;
}
