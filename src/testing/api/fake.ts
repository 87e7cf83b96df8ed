import { randomBytes } from 'node:crypto';
import type { Agent, AgentOptions } from 'node:http';
import { durationMs } from '../../core/duration.ts';
import type { Transport } from '../../http/transport.ts';
import { fakeAgent } from '../adapters/agent.ts';
import type { Listening, ListenOptions } from '../adapters/listen.ts';
import { fakeTransport } from '../adapters/transport.ts';
import type { Diagnostics, StorageType, WorldEvent } from '../cluster/world.ts';
import {
  aFunction,
  anObject,
  aString,
  checkArgument,
  checkMembers,
  either,
} from '../controls/check-argument.ts';
import type { DatabaseUserChange } from '../controls/database-users.ts';
import type { FakeClock } from '../controls/fake-clock.ts';
import type { Faults } from '../controls/faults.ts';
import type { RequestLog } from '../controls/request-log.ts';
import { markState, resetState, type StateMark } from '../dispatch/checkpoint.ts';
import { Harness } from '../dispatch/harness.ts';
import type { Facts, FakeFlavor, Flavor } from '../wire/flavor.ts';
import { type AuditTap, auditTap, warnOfIgnoredDevices } from './audit-tap.ts';
import type { FakeOptions } from './fake-options.ts';
import { type Inspector, inspector } from './inspector.ts';
import { type SeedState, seedState } from './seed-state.ts';
import { type DirectoryUsers, setDirectory } from './set-directory.ts';
import { setJwks } from './set-jwks.ts';
import { mountStub, type StubEngine, type StubHandler } from './stub-engine.ts';

/**
 * The base class of `FakeVault` and `FakeCluster`.
 *
 * ## Supported routes
 *
 * Each route includes the paths below it, and `+` matches one segment. Other routes fail with
 * `UNSUPPORTED_BY_FAKE`. Other built-in engines, such as `rabbitmq`, can be mounted, but serve no requests
 * without {@link stubEngine}.
 *
 * - `kv`, `cubbyhole`, `database`, `auth/token`, `auth/approle`, `auth/userpass`, `auth/kubernetes`,
 *   `auth/radius`, `auth/okta`, `auth/github`: all.
 * - `identity`: all except `oidc`, `mfa/method/duo`, `mfa/method/okta`, `mfa/method/pingid`.
 * - `transit`: all except `derive-key`, `keys/+/csr`, `keys/+/set-certificate`.
 * - `pki`: `ca`, `ca_chain`, `cert`, `certs`, `config/ca`, `config/issuers`, `config/urls`, `crl`,
 *   `intermediate/generate`, `intermediate/set-signed`, `issue`, `issuer`, `issuers`, `LIST keys`, `revoke`,
 *   `roles`, `DELETE root`, `root/generate`, `root/sign-intermediate`, `sign`, `tidy`, `tidy-status`; except
 *   `cert/delta-crl`, `cert/+/raw`, `certs/detailed`, `crl/delta`, `crl/rotate-delta`, `issuer/+/acme`,
 *   `issuer/+/crl/delta`, `issuer/+/resign-crls`, `issuer/+/revoke`, `issuer/+/roles`,
 *   `issuer/+/sign-revocation-list`, `issuer/+/sign-self-issued`, `issuer/+/sign-verbatim`, `PATCH roles`,
 *   `roles/+/acme`.
 * - `ssh`: `config/ca`, `public_key`, `roles`, `sign`.
 * - `sys`: all except `activation-flags/enable-scim`, `billing`, `external-keys`, `internal/inspect/request`,
 *   `monitor`, `pprof`, `raw`, `workflows`.
 * - `auth/jwt`, `auth/oidc`: all except `POST cel/role`.
 * - `auth/cert`: all except `crls`.
 * - `auth/aws`: `config/client`, `login`, `role`, `roles`; except `DELETE config/client`, `role/+/tag`.
 * - `auth/azure`: all except `DELETE config`, `rotate-root`.
 * - `auth/gcp`: all except `config/rotate-root`, `role/+/labels`, `role/+/service-accounts`.
 * - `auth/ldap`: all except `config/rotate-root`.
 *
 * ## Unsupported options
 *
 * On a flavor whose server has them, these options fail with `UNSUPPORTED_BY_FAKE` unless they have their
 * default value. So do rare key types and Enterprise options. A role may store them, and fail when it is
 * used.
 *
 * - `pki`: in roles, `allowed_domains_template`, `allowed_uri_sans_template`,
 *   `allow_globs_in_identity_templates`, `allow_token_displayname`, `allowed_ip_sans_cidr`,
 *   `cn_validations`, `ext_key_usage_oids`,
 *   `policy_identifiers`, `not_before`, `not_before_bound`, `not_after_bound`, `serial_number_source`,
 *   `use_pss`. In requests, `key_ref`, `key_usage`, `ext_key_usage`, `other_sans`, `serial_number`, `skid`,
 *   `permitted_dns_domains`, `excluded_dns_domains`, `use_csr_values`, and `user_ids` for a CA. In URLs and
 *   issuers, `enable_templating`, `enable_aia_url_templating`, `delta_crl_distribution_points`,
 *   `manual_chain`.
 * - `ssh`: for an imported CA, `private_key`, `public_key`. In roles, one-time passwords,
 *   `allowed_users_template`, `allowed_domains_template`, `default_user_template`,
 *   `default_extensions_template`, `allowed_user_key_lengths`, `issuer_ref`, `key_id_format`.
 * - `database`: `credential_type`, `rotation_schedule`, `rotation_window`, `self_managed_password`.
 * - `auth/approle`: `alias_metadata`, as in the other auth methods.
 * - `auth/userpass`: `password_hash`.
 * - `auth/kubernetes`: `bound_service_account_namespace_selector`, `use_annotations_as_alias_metadata`.
 * - `auth/jwt`: `provider_config`, `callback_mode`, `oauth2_metadata`, `oidc_disable_confirmation`,
 *   `token_policies_template_claims`.
 */
export class Fake<F extends FakeFlavor = Flavor> implements AsyncDisposable {
  /** @internal */
  protected readonly world: Harness;
  readonly clock: FakeClock;
  readonly faults: Faults;
  readonly requests: RequestLog;
  readonly audit: AuditTap;
  readonly inspect: Inspector;
  /** A transport that connects to this fake. Pass it as the client's `transport` option. */
  readonly transport: Transport;
  /** The flavor that the fake was created with. */
  readonly flavor: Flavor | F;
  /** The seed in use. Pass it as `seed` to reproduce a run. */
  readonly seedUsed: number | string;
  #first: StateMark | undefined;
  readonly #listening = new Set<Listening>();

  constructor(
    options: FakeOptions<F>,
    storage: StorageType,
    urls: readonly { readonly id: string; readonly url: string }[],
  ) {
    this.flavor = options.flavor ?? 'openbao-2.7';
    this.seedUsed = options.seed ?? randomBytes(8).toString('hex');
    this.world = new Harness({
      flavor: this.flavor,
      storage,
      seed: this.seedUsed,
      now: options.now,
      unsupported: options.unsupported ?? 'throw',
      timing: options.timing ?? {},
      disableStandbyReads: options.disableStandbyReads ?? false,
      unsafeAllowApiAudit: options.unsafeAllowApiAudit ?? false,
      ui: options.ui ?? false,
      diagnostics: { ...closed, ...options.diagnostics },
      systemTtls: systemTtls(options),
      audit: options.audit ?? [],
      buggify: options.buggify ?? false,
      urls,
    });
    this.clock = this.world.clock;
    this.faults = this.world.faults;
    this.requests = this.world.requests;
    this.audit = auditTap(this.world);
    warnOfIgnoredDevices(this.world);
    this.inspect = inspector(this.world);
    this.transport = fakeTransport(this.world);
    // This is what `console.log` and test reporters show.
    Object.defineProperty(this, Symbol.for('nodejs.util.inspect.custom'), { value: () => this.toString() });
  }

  /**
   * @deprecated Exposes the fake's internals, which change with each flavor. Use `inspect`, `faults` and
   * `stubEngine`.
   */
  // biome-ignore lint/suspicious/noExplicitAny: released subclasses must compile, whatever types they expect in there
  protected get harness(): any {
    return this.world;
  }

  /**
   * Returns a one-line description for the output of a failed test, including the seed that reproduces the
   * run.
   */
  toString(): string {
    const { flavor, seedUsed, faults } = this;
    const chance = faults.isLeftToChance ? 'buggify is on, ' : '';
    return `fake of ${flavor} (${chance}seed ${JSON.stringify(seedUsed)})`;
  }

  /**
   * Calls `listener` for every cluster event that `trace()` records. Returns a function that unsubscribes it.
   */
  onEvent(listener: (event: WorldEvent) => void): () => void {
    checkArgument('onEvent', listener, aFunction);
    return this.world.events.listen(listener);
  }

  /**
   * Calls `listener` whenever a database engine creates, renews or revokes a user, or rotates a password. The
   * listener acts as the database: if it throws, the change fails. It must be synchronous. Returns a function
   * that unsubscribes it.
   */
  onDatabaseUser(listener: (change: DatabaseUserChange) => void): () => void {
    checkArgument('onDatabaseUser', listener, aFunction);
    this.world.databaseListeners.add(listener);
    return () => void this.world.databaseListeners.delete(listener);
  }

  /**
   * Sets the users of an `ldap`, `radius`, `okta`, `github` or `aws` auth method, in place of the external
   * directory that a real server would query. Enable the method at `path` first. Each call replaces the
   * previous users.
   */
  setDirectory(path: string, users: DirectoryUsers): void {
    setDirectory(this.world, path, users);
  }

  /**
   * Sets the JWK Set that an identity provider publishes, for JWT logins. The fake fetches nothing.
   *
   * `url` is a `jwks_url` (also one in `jwks_pairs`) or an `oidc_discovery_url`, spelled exactly as in the
   * configuration. The keys serve every mount with that URL, on all nodes and in all namespaces, and you can
   * set them before the mount exists. Each call replaces the keys of its URL, and `reset` restores those of
   * the checkpoint.
   *
   * Like a server, a mount caches the keys at a login. It accepts a retired key until it sees a token that no
   * cached key verifies, or until you write its configuration again.
   *
   * A login without its keys fails with `UNSUPPORTED_BY_FAKE`, which `openSession` retries for 30 seconds and
   * then reports as the `cause` of `LOGIN_FAILED`. As on a server, `iss` is checked only with `bound_issuer`.
   * A server also requires `oidc_discovery_url` to equal the provider's issuer, including any trailing slash,
   * which the fake cannot check.
   *
   * @throws {@link InvalidInputError} if a key is not a public RSA, ECDSA or Ed25519 key.
   */
  setJwks(url: string, jwks: { readonly keys: readonly object[] }): void {
    setJwks(this.world, url, jwks);
  }

  /**
   * Saves a checkpoint of the fake's entire state for `reset`. This is cheap, regardless of how much data is
   * stored.
   */
  mark(): StateMark {
    this.world.life.check('mark');
    return markState(this.world);
  }

  /**
   * Restores a checkpoint from `mark()`, or by default the state right after creation. The clock, the logs
   * and the random number generator are not reset.
   *
   * @throws {@link InvalidInputError} for a checkpoint of another fake.
   */
  reset(to: StateMark | undefined = this.#first): void {
    this.world.life.check('reset');
    if (to !== undefined) resetState(this.world, to);
  }

  /**
   * Creates mounts, policies, secrets, roles and tokens. The changes appear in neither the request log nor
   * the audit log.
   */
  seed(state: SeedState): void {
    this.world.life.check('seed');
    checkMembers<SeedState>('seed', state, {
      mounts: anObject,
      auth: anObject,
      policies: anObject,
      kv: anObject,
      approle: anObject,
      tokens: anObject,
    });
    seedState(this.world, state);
  }

  /**
   * Mounts your own engine at a path such as `aws` or `auth/kerberos`, to cover something that the fake does
   * not support. The fake handles tokens, policies, auditing and response wrapping, and your handler produces
   * the response. A `reset` to an earlier checkpoint removes the engine. If the path already has a mount of a
   * type that the fake does not implement, the handler serves that mount.
   *
   * If the path is inside a mount, such as `identity/oidc`, the handler serves that path and everything below
   * it, and the fake serves the rest. An existing mount keeps its type, description, options and TTLs.
   *
   * If the handler throws, the call rejects with that error. If the code under test mounts a type that the
   * server does not ship with, stub it first, and accept the mount request with
   * `faults.on({ path: 'sys/mounts/mine' }).respond(204)`.
   *
   * @throws {@link InvalidInputError} if the path is taken, or if no node is active.
   */
  stubEngine(path: string, engine: StubEngine | StubHandler): void {
    this.world.life.check('stubEngine');
    checkArgument('stubEngine path', path, aString);
    checkArgument(
      'stubEngine engine',
      engine,
      either(aFunction, { must: 'an object with a function "handle"', accepts: handles }),
    );
    mountStub(this.world, path, engine);
  }

  /** Returns the cluster events so far, such as elections, joins, promotions and process exits. */
  trace(): readonly WorldEvent[] {
    return this.world.events.entries;
  }

  /**
   * Returns an agent for `http.request`, `https.request` and libraries built on them, such as axios, got and
   * node-vault. It connects to this fake in memory, without opening a port. `options` are those of
   * `http.Agent`.
   *
   * It serves `http:` and `https:` URLs without TLS. node-vault takes it as `requestOptions.httpAgent` from
   * 0.11.1 on, and as `requestOptions.agent` up to 0.10.9. For the versions in between, use {@link listen}.
   */
  agent(options: AgentOptions = {}): Agent {
    this.world.life.check('agent');
    return fakeAgent(this.world, options);
  }

  /**
   * Listens on 127.0.0.1, with one port per node, until you call `close()` or dispose the fake. While it
   * listens, `url`, redirects and `sys/leader` use these ports. Killing a node closes its port.
   *
   * The fake parses HTTP as Go's server does: it accepts bare line feeds and continued header lines, and
   * prefers chunked encoding to a length. Malformed requests get Go's errors, and do not appear in
   * `requests`.
   *
   * @throws {@link InvalidInputError} if a port is in use, or if certificate and key do not match.
   */
  async listen(options: ListenOptions = {}): Promise<Listening> {
    this.world.life.check('listen');
    // Loaded lazily, because sockets and TLS take as long to load as the rest of the fake.
    const { listen } = await import('../adapters/listen.ts');
    const listening = await listen(this.world, options, () => this.#listening.delete(listening));
    this.#listening.add(listening);
    const disposedError = this.world.life.refusal('listen');
    if (disposedError !== undefined) {
      await listening.close();
      throw disposedError;
    }
    return listening;
  }

  /**
   * Disposes the fake and closes its ports and connections. Afterwards, requests, clock changes, faults and
   * all other changes throw {@link InvalidInputError}. You can still read `requests`, `audit`, `trace()` and
   * `inspect`.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    this.world.life.end();
    await Promise.all([...this.#listening].map(listening => listening.close()));
  }

  /**
   * Saves the state that `reset` restores by default. Each subclass calls it at the end of its constructor.
   */
  protected made(): void {
    this.#first = markState(this.world);
  }
}

function handles(engine: unknown): boolean {
  return anObject.accepts(engine) && typeof (engine as Partial<StubEngine>).handle === 'function';
}

const closed: Diagnostics = {
  prometheus: false,
  openMetrics: false,
  introspection: false,
  rawStorage: false,
};

/** Dev mode enables every diagnostic endpoint. */
export const openDiagnostics: Diagnostics = {
  prometheus: true,
  openMetrics: true,
  introspection: true,
  rawStorage: true,
};

const defaultTtl = '768h';

function systemTtls({
  defaultLeaseTtl,
  maxLeaseTtl,
}: FakeOptions<FakeFlavor>): Facts['systemTtls'] | undefined {
  if (defaultLeaseTtl === undefined && maxLeaseTtl === undefined) return undefined;
  const seconds = (ttl: number | string, where: string): number =>
    typeof ttl === 'number' ? ttl : Math.floor(durationMs(ttl, where) / 1000);
  return {
    defaultSeconds: seconds(defaultLeaseTtl ?? defaultTtl, 'defaultLeaseTtl'),
    maxSeconds: seconds(maxLeaseTtl ?? defaultTtl, 'maxLeaseTtl'),
  };
}
