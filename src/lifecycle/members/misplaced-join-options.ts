/**
 * Finds the settings of a join that have no effect where the caller has put them. They are not rejected, because a node
 * can join without them, as through `retry_join`. Unlike the warnings of `readOptions`, these notices go to
 * `console.warn`, where programs capture them.
 */

import { propertiesOf } from '../../core/properties-of.ts';
import { printWarning } from '../../core/warn.ts';

/** The TLS settings of a join request, by what a client's own TLS options call them. */
export const tlsNames = {
  ca: 'leader_ca_cert',
  cert: 'leader_client_cert',
  key: 'leader_client_key',
  servername: 'leader_tls_servername',
} as const;

/** The options of a join, by their names in the server's API. */
const optionNames = { leader_api_addr: 'leaderApiAddress', non_voter: 'nonVoter' } as const;

/** @param others - The call's other arguments. */
export function warnOfMisplacedOptions(where: string, join: object, ...others: readonly object[]): void {
  const problems = misplacedTls(join, ...others);
  for (const [apiName, name] of Object.entries(optionNames)) {
    const given = [apiName, name].find(key => [join, ...others].some(argument => has(argument, key)));
    if (given !== undefined && !has(join, name))
      problems.push(`"${given}" has no effect there; pass it as "${name}", beside "shares"`);
  }
  for (const problem of problems) printWarning(`${where}: ${problem}`);
}

/** Returns a sentence for each TLS setting that the joining node would not get. */
export function misplacedTls(join: object, ...others: readonly object[]): string[] {
  const tls = tlsOf(join);
  return Object.entries(tlsNames).flatMap(([clientName, name]) => {
    if (has(tls, name)) return [];
    if ([join, ...others, ...others.map(tlsOf)].some(argument => has(argument, name)))
      return `"${name}" has no effect there; ${placeOfTls(name)}`;
    // The `join` of a bootstrap or a drill is itself the TLS settings.
    const nested = [name, clientName].find(key => has(tlsOf(tls), key));
    if (nested !== undefined) return `"join.tls.${nested}" has no effect here; pass it as "join.${name}"`;
    return has(tls, clientName) ? `"${clientName}" has no effect in a join; it is called "${name}"` : [];
  });
}

export function placeOfTls(name: string): string {
  return `pass it as "tls: { ${name} }", beside "shares"`;
}

function tlsOf(argument: unknown): unknown {
  return propertiesOf(argument).tls;
}

function has(argument: unknown, name: string): boolean {
  return Boolean(propertiesOf(argument)[name]);
}
