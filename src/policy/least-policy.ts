import { InvalidInputError } from '../core/errors.ts';
import { hclString } from '../hcl/index.ts';
import { type Need, type Needs, readNeeds } from './needs.ts';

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
export function leastPolicy(needs: Needs): string {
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
      `a policy would read ${JSON.stringify(path)} as a pattern; leave it out, and write its block yourself`,
    );
  }
  return `path ${hclString(path)} {\n  capabilities = [${capabilities.map(hclString).join(', ')}]\n}\n`;
}
