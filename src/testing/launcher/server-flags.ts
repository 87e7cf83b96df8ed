import type { Facts } from '../wire/flavor.ts';
import { LauncherProblem } from './launcher-io.ts';
import type { FlagKinds } from './read-flags.ts';

/** Flags of every command, including `server`. */
export const clientFlags: FlagKinds = {
  address: 'string',
  'agent-address': 'string',
  'ca-cert': 'string',
  'ca-path': 'string',
  'client-cert': 'string',
  'client-key': 'string',
  'disable-redirects': 'bool',
  header: 'pairs',
  mfa: 'strings',
  namespace: 'string',
  'non-interactive': 'bool',
  ns: 'string',
  'output-curl-string': 'bool',
  'output-policy': 'bool',
  'policy-override': 'bool',
  'tls-server-name': 'string',
  'tls-skip-verify': 'bool',
  'unlock-key': 'string',
  'wrap-ttl': 'duration',
};

/** Flags of `server`. */
const serverFlags: FlagKinds = {
  ...clientFlags,
  'combine-logs': 'bool',
  config: 'strings',
  dev: 'bool',
  'dev-cluster-json': 'string',
  'dev-ha': 'bool',
  'dev-kv-v1': 'bool',
  'dev-latency': 'int',
  'dev-latency-jitter': 'int',
  'dev-listen-address': 'string',
  'dev-no-kv': 'bool',
  'dev-no-store-token': 'bool',
  'dev-plugin-dir': 'string',
  'dev-plugin-init': 'bool',
  'dev-root-token-id': 'string',
  'dev-skip-init': 'bool',
  'dev-three-node': 'bool',
  'dev-tls': 'bool',
  'dev-tls-cert-dir': 'string',
  'dev-tls-san': 'strings',
  'dev-transactional': 'bool',
  'disable-gated-logs': 'bool',
  'exit-on-core-shutdown': 'bool',
  experiment: 'strings',
  'log-file': 'string',
  'log-format': 'string',
  'log-level': 'string',
  'log-rotate-bytes': 'int',
  'log-rotate-duration': 'string',
  'log-rotate-max-files': 'int',
};

/** Those that OpenBao does not have. */
const onlyVault: ReadonlySet<string> = new Set([
  'dev-consul',
  'dev-no-kv',
  'dev-transactional',
  'disable-gated-logs',
  'experiment',
  'pprof-dump-dir',
]);

/** Flags that the fake does not support, and what to use instead. */
const absentFlags: ReadonlyMap<string, string> = new Map([
  ['dev-auto-seal', 'use the real server'],
  ['dev-consul', 'use the real server'],
  ['dev-ha', 'use -dev-three-node, or raft storage in a configuration'],
  ['dev-leased-kv', 'use the real server'],
  ['dev-plugin-pgp-key', 'it runs no plugins, so use the real server'],
  ['pprof-dump-dir', 'use the real server'],
  ['recovery', 'use the real server'],
  ['test-server-config', 'use the real server'],
  ['test-verify-only', 'use the real server'],
]);

function productHas(name: string, { openbao, vault2 }: Facts): boolean {
  return name === 'dev-plugin-pgp-key' ? vault2 : !(openbao && onlyVault.has(name));
}

export function serverFlagsOf(facts: Facts): FlagKinds {
  return Object.fromEntries(Object.entries(serverFlags).filter(([name]) => productHas(name, facts)));
}

/** The message for a flag that the product has and the fake does not. */
export function absenceOf(name: string, facts: Facts): string | undefined {
  const instead = productHas(name, facts) ? absentFlags.get(name) : undefined;
  return instead && `vault-fake: the fake does not support -${name}; ${instead}`;
}

/** Throws Vault's error for an unknown `-experiment`. */
export function checkExperiments(given: readonly string[], { vault2 }: Facts): void {
  const valid = ['events.alpha1', 'core.audit.events.alpha1', 'secrets.import.alpha1'];
  if (vault2) valid.push('kmip.client_api.alpha1');
  const invalid = given.filter(name => !valid.includes(name));
  if (invalid.length === 0) return;
  throw new LauncherProblem(
    `error validating experiment(s) from command line flag: valid experiment(s) are ${valid.join(', ')}, but received the following invalid experiment(s): ${invalid.join(', ')}`,
  );
}
