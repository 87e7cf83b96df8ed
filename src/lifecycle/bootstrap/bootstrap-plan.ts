import type { AppRoleRequest } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { AutopilotUpdate } from '../../raft/routes.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import type { KeyStore } from '../../seal/stores/key-store.ts';
import type { AuditRequest, InitRequest, InitResult, MountRequest } from '../../sys/routes.ts';
import { checkTrust, type JoinPlan } from '../members/join-node.ts';
import { checkInitPlan, type KeySink } from './init-cluster.ts';

/** What a service needs to log in by AppRole. */
export interface AppRoleCredentials {
  /** Where AppRole is mounted, below `auth/`. */
  readonly mount: string;
  readonly role: string;
  readonly role_id: string;
  /** Works as soon as `deliver` has returned. */
  readonly secret_id: string;
}

/** What a cluster should be in the end. */
export interface BootstrapPlan {
  /** How the keys are made: `{ secret_shares: 5, secret_threshold: 3 }`, or recovery keys with auto-unseal. */
  readonly init: InitRequest;
  /**
   * Where the keys are kept. They are written right after `init`, before anything else happens. Later runs read them there,
   * and make no new cluster beside the keys of an old one.
   */
  readonly keyStore?: KeyStore | undefined;
  /**
   * Stores the key shares and the root token. Called right after `init`, before anything else happens, and awaited.
   * Required without `keyStore`. A key store that is also a function, as `keyFile` returns it, is used as `keyStore`.
   * Any other function is called once, and does not count as storing a root token that `keyStore` drops.
   */
  readonly onKeys?: KeySink | undefined;
  /**
   * Turns what `init` gave into shares that unseal, when PGP keys are used and the holders must open theirs first.
   * Default: `keys` as they came.
   */
  readonly openShares?: ((keys: InitResult) => ShareSource | Promise<ShareSource>) | undefined;
  /** How joining nodes trust the others: with a private CA they need it as `leader_ca_cert`. */
  readonly join?: JoinPlan['tls'] | undefined;
  /** Autopilot settings, made before the others join. */
  readonly autopilot?: AutopilotUpdate | undefined;
  /** Audit devices by path. On OpenBao they must be declared in the server's configuration; there this only checks. */
  readonly audit?: Readonly<Record<string, AuditRequest>> | undefined;
  /** ACL policies by name. */
  readonly policies?: Readonly<Record<string, string>> | undefined;
  /** Secrets engines by path, for example `{ secret: { type: 'kv', options: { version: '2' } } }`. Later runs tune them. */
  readonly mounts?: Readonly<Record<string, MountRequest>> | undefined;
  /** AppRole, by mount and role: `{ approle: { app: { token_policies: ['app'] } } }`. */
  readonly appRoles?: Readonly<Record<string, Readonly<Record<string, AppRoleRequest>>>> | undefined;
  /**
   * Stores the credentials of a role for the service that logs in with them. Called for each role that has no secret_id
   * yet; the secret_id works as soon as this returns. It may be called again for the same role after a run that was cut
   * off: the last call counts.
   */
  readonly deliver?: ((credentials: AppRoleCredentials) => void | Promise<void>) | undefined;
  /**
   * Adds a login that may only generate a root token: the AppRole role `emergency` on the mount `emergency`. `deliver` gets
   * its credentials. OpenBao and Vault 2 need such a token as well as the key shares.
   */
  readonly emergencyLogin?: boolean | undefined;
  /** Does what only this cluster needs. Runs again when the bootstrap does. */
  readonly configure?: ((root: VaultClient) => void | Promise<void>) | undefined;
  /**
   * Logs in as an administrator and returns that client, for example with credentials that `deliver` stored. Its token
   * must be able to write policies and enable logins without the root token; this is proven before the root token is
   * revoked. Later runs, when the root token is dead, call it with a client without a token and do their work as this
   * administrator.
   */
  readonly admin?: ((vault: VaultClient) => VaultClient | Promise<VaultClient>) | undefined;
  /**
   * Whether to revoke the root token in the end. Default: when `admin` has proven that someone else can administer the
   * cluster. `false` keeps it. `true` without `admin` revokes it when there is a `configure`: you vouch that people can log
   * in by what it made, such as OIDC.
   */
  readonly revokeRootToken?: boolean | undefined;
}

/** Refuses, before anything is sent, a plan that cannot end well. */
export function checkPlan(plan: BootstrapPlan): void {
  checkInitPlan(plan.init);
  checkTrust(plan.join);
  for (const name of ['emergencyLogin', 'revokeRootToken'] as const) {
    if (typeof (plan[name] ?? false) !== 'boolean')
      throw new InvalidInputError(name, 'must be true or false');
  }
  if (plan.emergencyLogin) checkEmergencyLogin(plan);
  if (plan.init.secret_shares === undefined && plan.init.recovery_shares === undefined) {
    throw new InvalidInputError(
      'init.secret_shares',
      'must say how many key shares to make (or recovery_shares, with auto-unseal)',
    );
  }
  if (typeof plan.onKeys !== 'function' && (plan.onKeys !== undefined || plan.keyStore === undefined)) {
    throw new InvalidInputError(
      'onKeys',
      'must be a function that stores the keys, or pass a "keyStore"; without either they would be lost',
    );
  }
  const sealedKeys = (plan.init.pgp_keys ?? []).length > 0;
  if (sealedKeys && plan.openShares === undefined) {
    throw new InvalidInputError(
      'openShares',
      "is needed with pgp_keys: this library cannot open the holders' shares",
    );
  }
  if (plan.init.root_token_pgp_key !== undefined) {
    throw new InvalidInputError(
      'init.root_token_pgp_key',
      'cannot be used here: the root token is needed to set the cluster up',
    );
  }
  const others =
    Object.keys(plan.appRoles ?? {}).length > 0 || plan.configure !== undefined || plan.admin !== undefined;
  if (plan.revokeRootToken === true && !others) {
    throw new InvalidInputError(
      'revokeRootToken',
      'would leave no way to log in; add "admin", which proves that there is one, or leave it out',
    );
  }
}

function checkEmergencyLogin({ deliver, appRoles = {} }: BootstrapPlan): void {
  if (deliver === undefined)
    throw new InvalidInputError('emergencyLogin', 'needs "deliver" to store its credentials');
  // `deliver` often names its file after the role alone.
  if (Object.values(appRoles).some(roles => 'emergency' in roles))
    throw new InvalidInputError(
      'emergencyLogin',
      'creates the role "emergency"; rename that role in "appRoles"',
    );
}
