import { addressOf, type ClusterNode, checkNodes } from '../../cluster/cluster-node.ts';
import { storesInRaft } from '../../cluster/expect-raft.ts';
import { asInterrupted } from '../../cluster/interrupted.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { reveal, type Secret } from '../../core/secret.ts';
import type { RaftConfiguration } from '../../raft/routes.ts';
import { NotConvergedError } from '../../seal/errors.ts';
import type { SealStatus } from '../../sys/routes.ts';
import { findAdminLimit } from './admin-lifetime.ts';
import { applyConfiguration } from './apply-configuration.ts';
import { type BootstrapPlan, checkPlan } from './bootstrap-plan.ts';
import { type BootstrapOptions, BootstrapRun, checkOptions } from './bootstrap-run.ts';
import { applyEmergencyLogin } from './emergency-login.ts';
import { howToGetRootToken, rootTokenNotStored } from './errors.ts';
import { findActiveNode } from './find-active-node.ts';
import { findLogin, isAlive, type Login } from './find-login.ts';
import { dropsRootToken, expectNoEarlierCluster, initSeed, keyStoreOf } from './init-seed.ts';
import { joinOthers } from './join-others.ts';
import { KnownKeys } from './known-keys.ts';
import { openMembers, openNode } from './open-members.ts';
import { checkStorage, openOthers } from './other-storage.ts';
import { reachNodes } from './reach-nodes.ts';
import { reviewClearCopy, reviewScheme } from './review-keys.ts';
import { type RootOutcome, revokeRoot } from './revoke-root.ts';
import { markNewKeys, reviewStoredKeys } from './stored-generation.ts';
import { untilUsable } from './until-usable.ts';

export type { BootstrapEvent, BootstrapOptions, BootstrapStep } from './bootstrap-run.ts';
export type { AppRoleCredentials } from './deliver-credentials.ts';

/** One node as the leader and the node itself describe it in the end. */
export interface BootstrappedNode {
  readonly id: string;
  readonly address: string;
  readonly state: 'active' | 'standby';
  /** False on a storage other than raft. */
  readonly voter: boolean;
  readonly version: string;
}

export interface BootstrapReport {
  readonly clusterId: string | undefined;
  readonly clusterName: string | undefined;
  readonly nodes: readonly BootstrappedNode[];
  /** False when the cluster was initialized before. */
  readonly initialized: boolean;
  /** True when the root token was revoked, now or by an earlier run, and was seen to be dead. */
  readonly rootTokenRevoked: boolean;
  /** What is left for you to do, each as a sentence. Empty when nothing is. */
  readonly nextSteps: readonly string[];
}

/**
 * Makes a cluster out of servers that were just started: initializes one, has the keys stored, unseals it, joins and
 * unseals the others, waits until all vote, and applies the plan. When the plan's `admin` has proven that someone else
 * can administer the cluster, the root token is revoked.
 *
 * Run the same script again after a failure, after a power cut or with a changed plan: it does what is left. It finds the
 * keys in the plan's key store, or takes them as `shares` and `token`. It never makes a new cluster when it knows of an
 * old one.
 *
 * On a storage other than raft, such as file or Consul, nodes are unsealed and do not join.
 *
 * Token: none to begin with. Takes 20 to 40 s on three nodes, most of it autopilot's own stabilization time.
 *
 * @throws {@link InvalidInputError} before anything is sent, {@link NotConvergedError} with what is missing,
 *   {@link VaultError} `NOT_INITIALIZED` when the cluster that the keys belong to is not there, `ALREADY_INITIALIZED` when
 *   another caller was faster, {@link InitHalfDoneError}, {@link InitResultLostError}, {@link KeysNotHandedOverError}, and
 *   what the steps throw.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { bootstrapCluster } from '@org/vault-lifecycle/lifecycle';
 * import { keyFile } from '@org/vault-lifecycle/node';
 *
 * const nodes = ['vault-1', 'vault-2', 'vault-3'].map(id => ({
 *   id,
 *   vault: new VaultClient({ address: `https://${id}.example:8200` }),
 * }));
 * await bootstrapCluster(nodes, {
 *   init: { secret_shares: 5, secret_threshold: 3 },
 *   keyStore: await keyFile('keys.json'),
 *   mounts: { secret: { type: 'kv', options: { version: '2' } } },
 * });
 * ```
 */
export async function bootstrapCluster(
  nodes: readonly ClusterNode[],
  plan: BootstrapPlan,
  options: BootstrapOptions = {},
): Promise<BootstrapReport> {
  checkNodes(nodes);
  checkPlan(plan);
  checkOptions(plan, options);
  const run = new BootstrapRun(nodes, plan, options);
  const statuses = await reachNodes(run);
  checkStorage(run, statuses);
  run.hasRaft = statuses.every(storesInRaft);
  const fresh = statuses.every(status => !status.initialized);
  const keys = await findKeys(run, options, fresh);
  try {
    const active = await (fresh ? openSeed(run, keys) : openCluster(run, statuses, keys));
    const login = await findLogin(run, active, keys);
    const ofStore = await (fresh
      ? markNewKeys(run, login.vault)
      : reviewStoredKeys(run, login.vault, keys.stored));
    const { configuration, root } = await build(run, active, login, keys, fresh);
    const nextSteps = [
      ...ofStore,
      ...root.nextSteps,
      ...(fresh ? [] : reviewScheme(plan, await active.vault.sys.sealStatus(run.call))),
      ...(await reviewClearCopy(plan)),
    ];
    const cluster = await describe(run, nodes, active, configuration);
    run.advance();
    return { ...cluster, initialized: fresh, ...root, nextSteps };
  } catch (error) {
    if (!fresh && keys.areStored) nameStore(error, plan);
    if (!fresh || !dropsRootToken(plan) || run.rootRevoked) throw error;
    throw rootTokenNotStored(addressOf(run.nodes[0] as ClusterNode), reveal(keys.token as Secret), error);
  } finally {
    await keys.close();
  }
}

/** The keys of the cluster that exists, or of a new one, which is made here. */
async function findKeys(run: BootstrapRun, options: BootstrapOptions, fresh: boolean): Promise<KnownKeys> {
  const stored = await keyStoreOf(run.plan)?.load();
  const { openShares } = run.plan;
  if (!fresh) return new KnownKeys(stored, openShares, options);
  expectNoEarlierCluster(run, options, stored);
  return new KnownKeys(await initSeed(run, run.nodes[0] as ClusterNode), openShares);
}

async function openSeed(run: BootstrapRun, keys: KnownKeys): Promise<ClusterNode> {
  const seed = run.nodes[0] as ClusterNode;
  await openNode(run, seed, keys);
  return await findActiveNode(run, seed, []);
}

async function openCluster(
  run: BootstrapRun,
  statuses: readonly SealStatus[],
  keys: KnownKeys,
): Promise<ClusterNode> {
  const isMember = (_: ClusterNode, index: number): boolean => statuses[index]?.initialized === true;
  const member = run.nodes.find(isMember) as ClusterNode;
  run.report('init', 'skipped', member, 'is initialized already');
  await openMembers(run, statuses, keys);
  const empty = run.nodes.filter((node, index) => !isMember(node, index));
  return await findActiveNode(run, member, empty);
}

/** Does what the plan says, on a cluster that one node leads. */
async function build(
  run: BootstrapRun,
  active: ClusterNode,
  login: Login,
  keys: KnownKeys,
  fresh: boolean,
): Promise<{ readonly configuration: RaftConfiguration | undefined; readonly root: RootOutcome }> {
  const { vault } = login;
  try {
    // First, so that a run that is killed while nodes join has left a way in.
    await applyEmergencyLogin(run, vault);
    const configuration = await (run.hasRaft
      ? joinOthers(run, active, vault, keys)
      : openOthers(run, active, keys));
    await applyConfiguration(run, vault);
    await untilUsable(run, active, login);
    return { configuration, root: await endRoot(run, active, login, keys, fresh) };
  } catch (error) {
    if (isVaultError(error, 'PERMISSION_DENIED') && !(await isAlive(run, vault))) throw deadToken(error);
    if (isVaultError(error, 'PERMISSION_DENIED') && !login.hasGivenToken)
      error.message += `. "admin" may not do this: pass a token that may as "token". ${howToGetRootToken(run.plan)}`;
    const keysNeeded = keyStoreOf(run.plan) === undefined ? ' with "shares" and "token"' : '';
    throw asInterrupted(error, 'bootstrapCluster', `run this again${keysNeeded} when all nodes are up`);
  }
}

async function endRoot(
  run: BootstrapRun,
  active: ClusterNode,
  login: Login,
  { token }: KnownKeys,
  fresh: boolean,
): Promise<RootOutcome> {
  if (token !== undefined && login.hasGivenToken) {
    const outcome = await revokeRoot(run, login.vault, { token, fresh });
    if (outcome.rootTokenRevoked || !fresh || !dropsRootToken(run.plan)) return outcome;
    const step = `nobody has the root token: ${run.plan.keyStore?.name} does not store it ("rootTokenTo"), and no "admin" has taken over. Check that someone can log in before you store data. ${howToGetRootToken(run.plan)}`;
    return { ...outcome, nextSteps: [step] };
  }
  const limit = await findAdminLimit(run, login.vault, login.vault);
  return {
    rootTokenRevoked: token !== undefined && !(await isAlive(run, active.vault.withToken(token))),
    nextSteps: limit === undefined ? [] : [limit.message],
  };
}

/** An error about shares does not know where they came from. */
function nameStore(error: unknown, plan: BootstrapPlan): void {
  const tooFew = error instanceof InvalidInputError && error.where === 'shares';
  if (tooFew || isVaultError(error, 'SHARES_REJECTED'))
    error.message += `. The shares came from ${keyStoreOf(plan)?.name}. If a rekey or a restore has outdated it, keep it, and pass the shares that this node needs as "shares"`;
}

function deadToken(cause: unknown): NotConvergedError {
  return new NotConvergedError(
    'bootstrapCluster',
    [
      'a valid token: this one was rejected. If it is the root token from init, an earlier run revoked it as its last step. ' +
        'Add "admin" to the plan, or pass another token as "token"',
    ],
    { cause },
  );
}

async function describe(
  run: BootstrapRun,
  nodes: readonly ClusterNode[],
  active: ClusterNode,
  configuration: RaftConfiguration | undefined,
): Promise<Omit<BootstrapReport, 'initialized' | keyof RootOutcome>> {
  const statuses = await Promise.all(nodes.map(node => node.vault.sys.sealStatus(run.call)));
  const open = statuses.find(status => status.cluster_id !== undefined);
  return {
    clusterId: open?.cluster_id,
    clusterName: open?.cluster_name,
    nodes: nodes.map((node, index): BootstrappedNode => {
      const server = configuration?.servers.find(member => member.node_id === node.id);
      return {
        id: node.id,
        address: addressOf(node),
        state: (server?.leader ?? node === active) ? 'active' : 'standby',
        voter: server?.voter === true,
        version: statuses[index]?.version ?? '',
      };
    }),
  };
}
