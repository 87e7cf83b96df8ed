import { setTimeout } from 'node:timers/promises';
import { it } from 'vitest';
import { isVaultError, type Kv2, VaultClient } from '../../../src/index.ts';
import { initAndUnseal, plainRequest, startCluster, unsealWith, waitUntil } from '../../servers/index.ts';
import { startHaproxy } from './start-proxies.ts';

interface Report {
  /** Unique for the call, and part of the data that it writes. */
  readonly id: string;
  readonly version?: number;
  /** True if the error says that nothing was written. */
  readonly isRejected?: boolean;
}

/** Increments a counter with `cas` until the signal aborts, and reports the result of each write. */
async function compete(kv: Kv2, path: string, name: string, reports: Report[], signal: AbortSignal) {
  for (let round = 0; !signal.aborted; round++) {
    await setTimeout(Math.random() * 150);
    const secret = await kv.get<{ count: number }>(path).catch(() => undefined);
    if (secret === undefined) continue;
    const id = `${name}-${round}`;
    const report = await kv
      .write(path, { count: secret.data.count + 1, id }, { cas: secret.metadata.version })
      .then(
        ({ version }) => ({ id, version }),
        error => ({ id, isRejected: isVaultError(error, 'CHECK_AND_SET_FAILED') || error.unsent === true }),
      );
    reports.push(report);
  }
}

it.concurrent.for(['openbao-2.7.2', 'vault-2.0.1'] as const)(
  'concurrent cas writes are stored once if reported successful, and never if rejected, across leader kills on %s',
  { timeout: 300_000 },
  async (flavor, { expect }) => {
    await using cluster = await startCluster({ flavor, nodes: 3 });
    const { rootToken: token, keys } = await initAndUnseal(cluster);
    const nodes = cluster.nodes.map(({ address }) => address);
    const root = new VaultClient({ address: cluster.first.address, nodes, token, reads: 'leader' });
    await using haproxy = await startHaproxy(cluster, 'http');
    await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
    const kv = root.kv('secret');
    await waitUntil('the engine is ready', () => kv.writeConfig({ max_versions: 10_000 }).then(() => true));
    const groups = ['direct', 'haproxy'].map(path => ({
      path,
      reports: [] as Report[],
      retries: new Set<string>(),
    }));
    for (const { path } of groups) await kv.write(path, { count: 1 });
    await root.write('sys/quotas/rate-limit/secrets', { path: 'secret/', rate: 40 });

    const stop = new AbortController();
    const clients = groups.flatMap(({ path, reports, retries }) =>
      Array.from({ length: 8 }, (_, index) => {
        const place =
          path === 'direct' ? { address: nodes[index % 3]!, nodes } : { address: haproxy.address };
        const vault = new VaultClient({
          ...place,
          token,
          onEvent: event => event.type === 'retry' && retries.add(event.code),
        });
        return compete(vault.kv('secret'), path, `client${index}`, reports, stop.signal);
      }),
    );
    const wins = (reports: Report[]) => reports.filter(({ version }) => version !== undefined).length;
    const untilBothProgress = () =>
      Promise.all(
        groups.map(({ path, reports }) => {
          const goal = wins(reports) + 8;
          return waitUntil(`${path} makes progress`, () => wins(reports) >= goal);
        }),
      );
    try {
      for (let kills = 0; kills < 3; kills++) {
        await untilBothProgress();
        const leader = await waitUntil('a node is active', async () => {
          const health = await Promise.all(
            cluster.nodes.map(node => plainRequest(node, 'GET', 'sys/health')),
          );
          return cluster.nodes[health.findIndex(({ status }) => status === 200)];
        });
        await leader.kill();
        await untilBothProgress();
        await leader.start();
        await unsealWith(leader, keys);
      }
    } finally {
      stop.abort();
      await Promise.all(clients);
    }

    await root.delete('sys/quotas/rate-limit/secrets');
    for (const { path, reports, retries } of groups) {
      const stored = new Map<string, number>();
      const { current_version } = await kv.readMetadata(path);
      for (let version = 2; version <= current_version; version++) {
        const { data } = await kv.get<{ count: number; id: string }>(path, { version });
        expect([data.count, stored.has(data.id)], `${path}, version ${version}`).toEqual([version, false]);
        stored.set(data.id, version);
      }
      const decided = reports.filter(({ version, isRejected }) => version !== undefined || isRejected);
      expect(
        decided.filter(({ id, version }) => stored.get(id) !== version),
        path,
      ).toEqual([]);
      expect(decided.length / reports.length, path).toBeGreaterThan(0.9);
      expect(
        decided.some(({ isRejected }) => isRejected),
        path,
      ).toBe(true);
      expect([...retries], path).toContain('RATE_LIMITED');
      console.log(
        `${flavor}, ${path}: ${reports.length} writes, ${wins(reports)} won, ${reports.length - decided.length} unknown`,
      );
    }
  },
);
