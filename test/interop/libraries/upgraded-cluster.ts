/** Real clusters that are upgraded while a service uses them. */
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { appRole, isVaultError, openSession, VaultClient } from '../../../src/index.ts';
import { renderSealConfig } from '../../../src/lifecycle/index.ts';
import type { UpgradePlan } from '../../../src/lifecycle/upgrade/upgrade-plan.ts';
import { backupFolder } from '../../../src/node/index.ts';
import { startTransitSeal } from '../../e2e/live/transit-seal.ts';
import {
  type FlavorId,
  flavors,
  initAndUnseal,
  type ServerCluster,
  startCluster,
} from '../../servers/index.ts';
import { showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { prepareUpgrader } from '../../unit/lifecycle/upgrade/upgrader.ts';
import { type Login, prepareService } from './service.ts';

export interface OldCluster {
  readonly cluster: ServerCluster;
  readonly root: VaultClient;
  /** Has the manual's policy for upgrades. */
  readonly upgrader: VaultClient;
  readonly keys: readonly string[];
  readonly login: Login;
  readonly plan: UpgradePlan;
  /** The ids that `plan.restart` got. */
  readonly restarted: string[];
}

/** Starts a cluster that is stopped after the test. */
export async function startOldCluster(
  from: FlavorId,
  to: FlavorId,
  { nodes = 3, autoUnseal = false }: { readonly nodes?: number; readonly autoUnseal?: boolean } = {},
): Promise<OldCluster> {
  const kms = autoUnseal ? await startTransitSeal(flavors[from]) : undefined;
  onTestFinished(() => kms?.stop());
  const cluster = await startCluster({
    flavor: from,
    nodes,
    env: kms?.env,
    extra: kms && renderSealConfig(kms.seal),
  });
  onTestFinished(() => cluster.stop());
  showLogsIfThisTestFails(cluster, 15);
  const { keys, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2, autoUnseal });
  const root = clientOfAll(cluster).withToken(rootToken);
  const { token, admin } = await prepareUpgrader(root);
  const restarted: string[] = [];
  const plan: UpgradePlan = {
    to: flavors[to].version,
    shares: autoUnseal ? undefined : keys,
    backup: backupFolder(join(cluster.folder, 'backups')),
    admin: appRole(admin),
    async restart({ id }) {
      restarted.push(id);
      cluster.node(id).install(to);
      await cluster.node(id).restart();
    },
  };
  return {
    cluster,
    root,
    upgrader: root.withToken(token),
    keys,
    login: await prepareService(root),
    plan,
    restarted,
  };
}

export function clientOfAll({ first, nodes }: ServerCluster): VaultClient {
  return new VaultClient({ address: first.address, nodes: nodes.map(({ address }) => address) });
}

export function versionsOf(vault: VaultClient): Promise<string[]> {
  return Promise.all(
    vault.nodes.map(async address => (await vault.withNode(address).sys.sealStatus()).version),
  );
}

/** Without a limit, requests pile up on a busy machine until no node can stay the leader. */
const mostOpen = 20;

/**
 * Runs `work` while a session writes a new secret and reads it back, 20 times a second.
 * Fails if a request fails, or a write is lost or doubled. Returns how many reads missed the write before them.
 */
export async function underLoad(
  vault: VaultClient,
  login: Login,
  work: () => Promise<unknown>,
): Promise<{ readonly staleReads: number }> {
  await using session = await openSession(vault, appRole(login));
  const kv = session.vault.kv('secret');
  const seen = { skipped: 0, staleReads: 0, slowestMs: 0 };
  const problems: string[] = [];
  const writeAndRead = async (count: number): Promise<void> => {
    const begunMs = performance.now();
    await kv.write(`load/${count}`, { count });
    await kv.get(`load/${count}`).catch((error: unknown) => {
      if (!isVaultError(error, 'NOT_FOUND')) throw error;
      seen.staleReads++;
    });
    seen.slowestMs = Math.max(seen.slowestMs, Math.round(performance.now() - begunMs));
  };
  const pairs: Promise<unknown>[] = [];
  const startedMs = performance.now();
  let open = 0;
  const begin = (): void => {
    open++;
    pairs.push(
      writeAndRead(pairs.length)
        .catch(error => problems.push(String(error)))
        .finally(() => open--),
    );
  };
  const timer = setInterval(() => {
    while ((pairs.length + seen.skipped) * 50 < performance.now() - startedMs) {
      if (open < mostOpen) begin();
      else seen.skipped++;
    }
  }, 50);
  await work().finally(() => clearInterval(timer));
  await Promise.all(pairs);
  console.info(JSON.stringify({ pairs: pairs.length, ...seen }));
  expect(problems).toEqual([]);
  for (const count of pairs.keys())
    expect(await kv.read(`load/${count}`)).toMatchObject({ data: { count }, metadata: { version: 1 } });
  return seen;
}
