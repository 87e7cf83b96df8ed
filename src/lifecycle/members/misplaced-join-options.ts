/**
 * Finds the settings of a join that have no effect where the caller has put them. They are not rejected, because a node
 * can join without them, as through `retry_join`.
 */

import { propertiesOf } from '../../core/properties-of.ts';
import type { Secret } from '../../core/secret.ts';
import { printWarning } from '../../core/warn.ts';
import type { JoinPlan } from './join-plan.ts';

type Join = Omit<JoinPlan<string | Secret>, 'member'>;

/** The TLS settings of a join request, by what a client's own TLS options call them. */
const tlsNames = {
  ca: 'leader_ca_cert',
  cert: 'leader_client_cert',
  key: 'leader_client_key',
  servername: 'leader_tls_servername',
} as const;

/** The options of a join, by their names in the server's API. */
const optionNames = { leader_api_addr: 'leaderApiAddress', non_voter: 'nonVoter' } as const;

/** @param others - The call's other arguments. */
export function warnOfMisplacedOptions(where: string, join: Join, ...others: readonly object[]): void {
  const problems = misplacedTls(join, ...others);
  for (const [apiName, name] of Object.entries(optionNames)) {
    const given = [apiName, name].find(key => [join, ...others].some(argument => has(argument, key)));
    if (given !== undefined && !has(join, name))
      problems.push(`"${given}" has no effect there; pass it as "${name}", beside "shares"`);
  }
  for (const problem of problems) printWarning(`${where}: ${problem}`);
}

/** Returns a sentence for each TLS setting that the joining node would not get. */
export function misplacedTls(join: Join, ...others: readonly object[]): string[] {
  const tls = tlsOf(join);
  return Object.entries(tlsNames).flatMap(([clientName, name]) => {
    if (has(tls, name)) return [];
    if ([join, ...others, ...others.map(tlsOf)].some(argument => has(argument, name)))
      return `"${name}" has no effect there; pass it as "tls: { ${name} }", beside "shares"`;
    // The `join` of a bootstrap or a drill is itself the TLS settings.
    if (has(tlsOf(tls), name)) return `"join.tls.${name}" has no effect here; pass it as "join.${name}"`;
    return has(tls, clientName) ? `"${clientName}" has no effect in a join; it is called "${name}"` : [];
  });
}

/** Other surplus fields may come from an object that is shared with a client, and do not explain a failure. */
export function hasMisplacedCa(join: Join): boolean {
  return has(join, 'leader_ca_cert') && !has(join.tls, 'leader_ca_cert');
}

function tlsOf(argument: unknown): unknown {
  return propertiesOf(argument).tls;
}

function has(argument: unknown, name: string): boolean {
  return Boolean(propertiesOf(argument)[name]);
}
