import { toHex } from '../../core/bytes.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { fakeFetch } from '../adapters/fetch.ts';
import { initialize } from '../cluster/initialize.ts';
import { settle } from '../cluster/settle.ts';
import { unsealWith } from '../cluster/unseal.ts';
import type { FakeNode } from '../cluster/world.ts';
import { checkMembers } from '../controls/check-argument.ts';
import { rootNamespace } from '../server/root-namespace.ts';
import { checkShareConfig } from '../sys/keys/check-share-config.ts';
import type { FakeFlavor, Flavor } from '../wire/flavor.ts';
import { Fake, openDiagnostics } from './fake.ts';
import type { FakeVaultOptions } from './fake-options.ts';
import { vaultRules } from './option-rules.ts';

/** The hex-encoded key shares and the root token. Both are empty if the fake was created uninitialized. */
export interface FakeKeys {
  readonly unseal: readonly string[];
  readonly root: string;
}

/** A fake Vault or OpenBao server that runs in this process. */
export class FakeVault<F extends FakeFlavor = Flavor> extends Fake<F> {
  /**
   * A `fetch` that serves only {@link url} and paths without a host. Any other origin fails with
   * `ECONNREFUSED`.
   */
  readonly fetch: typeof globalThis.fetch;
  readonly keys: FakeKeys;
  readonly #node: FakeNode;

  constructor(options: FakeVaultOptions<F> = {}) {
    checkMembers('createFakeVault', options, vaultRules());
    const url = new URL(options.url ?? 'http://127.0.0.1:8200').origin;
    const dev = (options.state ?? 'dev') === 'dev';
    const diagnostics = dev ? { ...openDiagnostics, ...options.diagnostics } : (options.diagnostics ?? {});
    super({ ui: dev, ...options, diagnostics }, options.storage ?? 'inmem', [
      { id: options.nodeId ?? 'node1', url },
    ]);
    const [node] = this.world.nodes;
    this.#node = node as FakeNode;
    this.fetch = fakeFetch(this.world, this.#node);
    const state = options.state ?? 'dev';
    if (state !== 'dev' && options.rootToken !== undefined) {
      throw new InvalidInputError(
        'createFakeVault.rootToken',
        'only a fake with state "dev" accepts a root token',
      );
    }
    this.keys = state === 'uninitialized' ? { unseal: [], root: '' } : this.#initialize(state, options);
    this.made();
  }

  /** Whether the server is currently sealed. */
  get sealed(): boolean {
    settle(this.world);
    return this.#node.state.sealed;
  }

  /** Simulates a restart of the server. It keeps its data and comes back sealed. */
  restart(): void {
    this.world.life.check('restart');
    this.#node.restart();
    this.clock.wake();
  }

  /** The server's URL: the one it was created with, or the one it listens on. */
  get url(): string {
    return this.#node.url;
  }

  #initialize(state: 'dev' | 'sealed', options: FakeVaultOptions<F>): FakeKeys {
    const dev = state === 'dev';
    const config = { shares: options.shares ?? (dev ? 1 : 5), threshold: options.threshold ?? (dev ? 1 : 3) };
    checkShares('createFakeVault', config);
    const { shares, unsealKey, rootKey, rootToken } = initialize(this.#node, config);
    const unseal = shares.map(toHex);
    if (!dev) return { unseal, root: rootToken };
    unsealWith(this.#node, unsealKey, rootKey);
    this.#node.becomeActiveNow();
    return { unseal, root: this.#makeDev(rootToken, options.rootToken) };
  }

  /** Mounts KV v2 at `secret/` and replaces the root token with the chosen one, as `-dev` does. */
  #makeDev(rootToken: string, chosen: string | undefined): string {
    const { core } = this.#node;
    const secret = core.mounts.add({
      path: 'secret/',
      type: 'kv',
      description: 'key/value secret storage',
      options: { version: '2' },
    });
    core.engineOf(secret)?.mounted?.(core.mounts.storage(secret), core);
    const first = core.tokens.find(rootToken);
    const mount = core.mounts.at('auth/token/');
    if (chosen === undefined || first === undefined || mount === undefined) return rootToken;
    core.tokens.issue({
      id: chosen,
      policies: ['root'],
      path: 'auth/token/create',
      displayName: 'token',
      mount,
      namespace: rootNamespace,
    });
    core.tokens.revoke(first);
    return chosen;
  }
}

/** Throws for a share configuration that a server would reject at initialization. */
export function checkShares(
  where: string,
  config: { readonly shares: number; readonly threshold: number },
): void {
  const problem = checkShareConfig({ ...config, pgpKeys: [] });
  if (problem !== undefined) throw new InvalidInputError(where, `${problem}; give both shares and threshold`);
}

/**
 * Creates a fake Vault or OpenBao server in this process. It needs no ports, timers or files.
 *
 * Connect to it with `vault.fetch`, with `vault.transport` for the client, with `vault.agent()` for
 * `node:http`, through MSW, or on a real port after `vault.listen()`. Control time with `vault.clock`, and
 * inject failures with `vault.faults`.
 *
 * {@link Fake} lists the supported routes and options. The fake differs from real servers in these details:
 *
 * - Settings are validated, and an invalid one is rejected with the server's message or
 *   `UNSUPPORTED_BY_FAKE`. Connection details are checked only for PostgreSQL and MySQL, and templates only
 *   for common mistakes.
 * - A quota's `role` is unsupported.
 * - The text of `?help=1` differs, and Vault's legacy `generic` mounts are reported as `kv`.
 * - TOTP is the only second factor, and the `X-Vault-MFA` header is unsupported. `admin-generate` returns the
 *   key in `url`, and an empty `barcode`. Compute the codes for `clock.now()`.
 * - PGP keys must be of version 4, with RSA, Curve25519, NIST, brainpool or secp256k1. They expire on the
 *   fake's clock.
 * - `sys/metrics` has gauges for the active and unsealed state, mounts and leases, but none for memory,
 *   threads or durations. `sys/host-info` describes a fictional machine, and `sys/internal/specs/openapi`
 *   lists what the fake serves.
 * - As Vault 2, a rekey and root token generation always need a token, because there is no
 *   `enable_unauthenticated_access`. A role's `alias_metadata` and an alias's `external_id` and `issuer` are
 *   unsupported.
 * - Raft storage rejects a value above 1 MiB, the default `max_entry_size`, which only the configuration file
 *   of `vault-fake` can change. Servers also count up to a few hundred bytes of overhead. The fake does not
 *   limit `seed`, identities, Vault's mount table, or a record that grows by small writes other than patches.
 * - PKI issues real certificates, with generated or imported issuers, and like a server rejects PEM with
 *   damaged line breaks. It ignores `signature_bits`, `add_basic_constraints` and constraints on IP
 *   addresses, email and URIs. `tidy` follows the fake's clock, and has finished when it responds. A CRL has
 *   no CRL Number extension.
 * - Unlike Vault, PKI does not verify an imported chain's name constraints, path lengths or critical
 *   extensions when it issues. Vault 1.21.4 and 2.0 also reject a certificate that would be valid before its
 *   issuer, as in a new CA's first 30 seconds; only the flavor `vault-2.0` does so.
 * - The database engine has no leases in namespaces, and no credentials other than passwords. It formats user
 *   names as for PostgreSQL by default, and does not retry a failed revocation.
 * - A `kubernetes` login checks the claims, and the signature only with `pem_keys`. There is no TokenReview.
 * - A `cert` login has no CRLs, OCSP or checks at renewal.
 * - `aws` supports only `iam` roles. `gcp` and `azure` check the claims, and do not support a binding that
 *   only the cloud can check. None of the three verifies signatures.
 *
 * The command `vault-fake` has `server` with `-dev`, `-dev-tls`, `-dev-kv-v1`, `-dev-three-node` or
 * `-config`, as well as `status`, `version` and `operator generate-root -decode`. Its banner, log lines, exit
 * codes and TLS flags are those of the real commands. It has these limits:
 *
 * - Unsupported flags, such as `-dev-ha` and `-recovery`, are rejected.
 * - A `cluster_addr` with a go-sockaddr template is neither rendered nor checked.
 * - A process has no `setJwks` or `setDirectory`. For such logins, use `listen()` instead.
 * - Processes cannot form a cluster, and `retry_join` only logs a warning. Use `-dev-three-node`.
 * - There is no auto-unseal, Unix socket, HTTP/2, ACME or log rotation, and `-dev-plugin-dir` must be empty.
 * - `-decode` needs a running server and a token. With the flavor `vault-1.21`, it needs no token, and no
 *   server unless an address is set.
 * - It starts in four cases where the real command fails: `-dev-three-node` as Vault, `-dev-tls-san` as
 *   OpenBao, a `-dev-tls-cert-dir` that does not exist, and a `-dev-root-token-id` with a dot.
 *
 * @example
 * ```ts
 * const fake = createFakeVault({ rootToken: 'root' });
 * fake.seed({ kv: { 'secret/app': { mode: 'on' } } });
 * const client = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
 * console.log((await client.kv('secret').get('app')).data);
 * ```
 */
export function createFakeVault<F extends FakeFlavor = Flavor>(
  options?: FakeVaultOptions<F>,
): FakeVault<Flavor | F>;
/**
 * Creates a fake Vault or OpenBao server in this process. This overload accepts only a {@link Flavor}, and is
 * the signature that `ReturnType` and `Parameters` see.
 */
export function createFakeVault(options?: FakeVaultOptions): FakeVault;
export function createFakeVault(options: FakeVaultOptions<FakeFlavor> = {}): FakeVault<FakeFlavor> {
  return new FakeVault(options);
}
