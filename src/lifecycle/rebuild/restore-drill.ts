import type { VaultClient } from '../../client.ts';
import { checkDurations } from '../../cluster/check-durations.ts';
import { addressOf, checkNodes } from '../../cluster/cluster-node.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { queryLeaderViews } from '../../cluster/leader-search.ts';
import { reportSilence } from '../../cluster/report-silence.ts';
import { problemOf } from '../../core/amend-error.ts';
import { annotateError } from '../../core/annotate-error.ts';
import { checkMethods } from '../../core/check-methods.ts';
import { systemClock } from '../../core/clock.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { readArgument, readOptions } from '../../core/options/read-options.ts';
import type { Secret } from '../../core/secret.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import type { Restart } from '../../seal/restart-node.ts';
import { rehearseShares } from '../../seal/shares/rehearse-shares.ts';
import { otherProductWarning } from '../restore/check-version.ts';
import { auditAdvice } from '../restore/describe-steps.ts';
import { notStarted } from '../restore/restore-options.ts';
import { untilProbed } from '../restore/until-probed.ts';
import { verifySource } from '../restore/verify-source.ts';
import { unsealKeyOf } from '../snapshots/unseal-key.ts';
import { DrillFailedError } from './drill-failed-error.ts';
import { readSnapshot, type Snapshot } from './read-snapshot.ts';
import { Rebuild } from './rebuild.ts';
import {
  type DrillNode,
  type DrillStep,
  drillOptions,
  drillPlanOptions,
  type RestoreDrillOptions,
  type RestoreDrillPlan,
  type RestoreDrillReport,
} from './restore-drill-plan.ts';
import { stepsAfterDrill } from './steps-after-drill.ts';

const where = 'restoreDrill';
const logAdvice = `check the server's log, and ${auditAdvice}`;

/**
 * Tests that a cluster can be recovered from a snapshot and its key shares. It restores the snapshot on
 * disposable servers, unseals them with the shares, reads a canary on each, and stops them.
 *
 * **The servers must reach nothing but their KMS.** Once unsealed, they revoke the snapshot's expired leases and
 * rotate its static credentials, in production's databases. With auto-unseal, they need the snapshot's KMS key.
 *
 * Nodes that are already initialized are rejected, so a drill cannot overwrite a cluster that is in use.
 *
 * @throws {@link SnapshotInvalidError} before any server is started, if the snapshot is damaged or the shares
 *   do not decrypt it.
 * @throws {@link DrillFailedError} with the step that failed. `ABORTED` and `INVALID_INPUT` are thrown
 *   unchanged. The servers are stopped in each case.
 *
 * @example
 * ```ts
 * import type { VaultClient } from '@org/vault-lifecycle';
 *
 * declare const sandbox: VaultClient, token: string;
 * declare const restart: () => Promise<void>, stop: () => Promise<void>;
 *
 * const { recoveryMs, nextSteps } = await restoreDrill({
 *   source: fileSource('raft.snap'),
 *   start: async () => ({ nodes: [{ id: 'node1', vault: sandbox, restart }], stop }),
 *   shares,
 *   login: node => node.withToken(token),
 *   canary: async node => (await node.kv('secret').get('app')).data.greeting === 'hello',
 * });
 * ```
 */
export async function restoreDrill(
  plan: RestoreDrillPlan,
  options: RestoreDrillOptions = {},
): Promise<RestoreDrillReport> {
  // The drill keeps the caller's plan, because `start` may change it.
  const { shares } = readArgument(where, 'plan', plan, drillPlanOptions);
  const own = readOptions(where, options, drillOptions, arguments[2]);
  checkDurations(own, 'timeoutMs');
  if (shares) checkMethods('shares', shares, ['map'], 'an array of key shares');
  return await reportSilence(own, notStarted, (signal, onProgress) =>
    new Drill(plan, { ...own, signal, onProgress }).run(),
  );
}

class Drill {
  readonly #plan: RestoreDrillPlan;
  readonly #options: RestoreDrillOptions;
  /** The steps so far. Each ends when the next begins. */
  readonly #begun: { readonly step: DrillStep; readonly atMs: number }[] = [];
  #rebuild: Rebuild | undefined;

  constructor(plan: RestoreDrillPlan, options: RestoreDrillOptions) {
    this.#plan = plan;
    this.#options = options;
  }

  async run(): Promise<RestoreDrillReport> {
    try {
      return await this.#run();
    } catch (error) {
      if (isVaultError(error) && ['ABORTED', 'INVALID_INPUT', 'SNAPSHOT_INVALID'].includes(error.code))
        throw error;
      if (isVaultError(error, 'ALREADY_INITIALIZED'))
        throw new InvalidInputError('start', problemOf(error, where));
      const failed = new DrillFailedError(
        this.#rebuild?.failedStep ?? this.#begun.at(-1)?.step ?? 'verify',
        error,
      );
      throw isVaultError(error, 'NO_ACTIVE_NODE')
        ? annotateError(failed, { code: error.code, retryable: true })
        : failed;
    }
  }

  async #run(): Promise<RestoreDrillReport> {
    const { snapshot, sealedSums } = await this.#verify();
    this.#begin('start');
    const servers = await this.#plan.start();
    if (typeof servers?.stop !== 'function')
      throw new InvalidInputError('start', 'must return { nodes, stop }');
    const nextSteps = await this.#recover(servers.nodes, snapshot).catch(async (error: unknown) => {
      // The caller's `stop` may fail in any way, and must not hide why the drill failed.
      await servers.stop().catch(() => {});
      throw error;
    });
    this.#begin('stop');
    await servers.stop();
    const endMs = this.#nowMs();
    const steps = this.#begun.map(({ step, atMs }, at) => ({
      step,
      ms: Math.round((this.#begun[at + 1]?.atMs ?? endMs) - atMs),
    }));
    const { sha256, archiveBytes, meta } = snapshot.good;
    return {
      snapshot: { sha256, archiveBytes, meta, sealedSums },
      nodes: servers.nodes.map(addressOf),
      steps,
      recoveryMs: steps.slice(0, -1).reduce((sum, { ms }) => sum + ms, 0),
      nextSteps: [...nextSteps, ...stepsAfterDrill(snapshot.contents.mark(), this.#plan.shares?.length ?? 0)],
    };
  }

  async #verify(): Promise<{ readonly snapshot: Snapshot; readonly sealedSums: GoodSnapshot['sealedSums'] }> {
    const { source, shares } = this.#plan;
    const { signal } = this.#options;
    const unsealKey = shares && unsealKeyOf(shares);
    this.#begin('verify');
    const snapshot = await readSnapshot(source, { signal });
    // Recovery shares cannot decrypt anything, and only the snapshot's seal shows which kind of shares these are.
    const { sealedSums } =
      unsealKey === undefined || hasAutoUnseal(snapshot)
        ? snapshot.good
        : await verifySource(snapshot.open, { signal, unsealKey });
    return { snapshot, sealedSums };
  }

  /** Returns those next steps of the rebuild that also apply to a copy that is thrown away. */
  async #recover(nodes: readonly DrillNode[], snapshot: Snapshot): Promise<readonly string[]> {
    const { shares, join, canary } = this.#plan;
    checkNodes(nodes);
    const restart: Restart = ({ id }) => nodes.find(node => node.id === id)?.restart();
    const onStep = (step: DrillStep): void => this.#begin(step);
    this.#rebuild = new Rebuild(where, nodes, snapshot, { shares, join, restart }, this.#options, onStep);
    const { nextSteps } = await this.#rebuild.run();
    this.#begin('login');
    const clients: VaultClient[] = [];
    for (const { vault } of nodes) clients.push(await this.#plan.login(vault));
    if (shares !== undefined && hasAutoUnseal(snapshot)) {
      this.#begin('unseal');
      await this.#rehearse(clients, shares);
    }
    for (const client of clients) {
      this.#begin('canary');
      await this.#checkCanary(client, canary);
    }
    return nextSteps.filter(step => step === otherProductWarning);
  }

  async #rehearse(clients: readonly VaultClient[], shares: readonly (string | Secret)[]): Promise<void> {
    const { signal, timeoutMs } = this.#options;
    const views = await queryLeaderViews(clients, { signal });
    const leader = clients.find((_, at) => views[at]?.leader?.is_self) ?? (clients[0] as VaultClient);
    const { wrong } = await rehearseShares(leader, shares, { signal, timeoutMs });
    if (wrong.length > 0)
      throw new VaultError(
        'SHARES_REJECTED',
        `these are not recovery shares of the snapshot's time: ${wrong.join(', ')}`,
      );
  }

  /** Polls the canary, because a standby may lag behind the login. */
  async #checkCanary(node: VaultClient, canary: (node: VaultClient) => Promise<boolean>): Promise<void> {
    const { signal, timeoutMs = 120_000 } = this.#options;
    const missing = `the canary did not succeed on ${node.nodes[0]} in a quarter of the drill's "timeoutMs"`;
    // Waiting does not correct a wrong value, so a quarter of the time limit is enough.
    await untilProbed(node, canary, { where, timeoutMs: timeoutMs / 4, signal, missing }).catch(
      (error: unknown) => {
        // A server that cannot audit a request responds with nothing but "internal error".
        const isServerError = isVaultError(error) && isVaultError(error.cause, 'SERVER_ERROR');
        throw isServerError ? withUnfinished(error, `The backup may be intact; ${logAdvice}`) : error;
      },
    );
  }

  #begin(step: DrillStep): void {
    notify(this.#options.onStep, step);
    this.#begun.push({ step, atMs: this.#nowMs() });
  }

  #nowMs(): number {
    return (this.#options.clock ?? systemClock).monotonicMs();
  }
}

function hasAutoUnseal({ contents }: Snapshot): boolean {
  return (contents.mark()?.seal ?? 'shamir') !== 'shamir';
}
