import { migrateSeal, upgradeCluster } from '../../../../src/lifecycle/index.ts';
import { MemoryStore } from '../../../unit/lifecycle/memory-store.ts';
import { briefly, type Operator, type Row, type Site } from './site.ts';

const transit = { type: 'transit' } as const;

/** `restart` does what a working callback would. */
type FaultyRestart = (id: string, restart: () => void, keepPreviousSeal?: boolean) => unknown;
const working: FaultyRestart = (_, restart) => restart();

function migrate({ fake, nodes, shares }: Site, faulty = working, from = 'shamir'): Operator {
  const to = from === 'shamir' ? 'transit' : 'shamir';
  const runWith = (callback: FaultyRestart) =>
    migrateSeal(
      nodes,
      {
        backup: false,
        from,
        to,
        shares,
        restart({ id }, { keepPreviousSeal }) {
          const seals =
            to === 'transit' ? { seal: transit } : { previousSeal: keepPreviousSeal ? transit : undefined };
          callback(id, () => fake.restart(id, seals), keepPreviousSeal);
        },
      },
      briefly,
    );
  return { run: () => runWith(faulty), finish: () => runWith(working) };
}

function upgrade({ fake, vault, shares }: Site, faulty: FaultyRestart): Operator {
  const restart = ({ id }: { readonly id: string }): void => void faulty(id, () => fake.restart(id));
  return { run: takeOver => upgradeCluster(vault, { shares, restart }, { ...briefly, takeOver }) };
}

const brokenRestarts: Readonly<Record<string, (site: Site) => FaultyRestart>> = {
  'no restarted node comes back':
    ({ fake }) =>
    id =>
      fake.kill(id),
  'each restarted node is cut off from the others':
    ({ fake }) =>
    (id, restart) => {
      restart();
      fake.clog(id);
    },
  'each restarted node has a full disk':
    ({ fake }) =>
    (node, restart) => {
      restart();
      fake.faults.storage('full', { node });
    },
};

export const restartRows: readonly Row[] = [
  ...Object.entries(brokenRestarts).map(
    ([cause, faulty]): Row => ({
      advice: 'To continue, fix the cause',
      cause: `${cause} in an upgrade`,
      arrange: site => upgrade(site, faulty(site)),
    }),
  ),
  ...Object.entries(brokenRestarts)
    .slice(1)
    .map(
      ([cause, faulty]): Row => ({
        advice: 'Check their disks and logs',
        cause: `${cause} in a seal migration`,
        arrange: site => migrate(site, faulty(site)),
      }),
    ),
  {
    advice: 'run this again without "planOnly"',
    cause: 'an upgrade was planned with a sealed voter',
    arrange({ fake, vault, shares }) {
      fake.seal('node3');
      const restart = ({ id }: { readonly id: string }): void => fake.restart(id);
      return {
        run: isRerun =>
          upgradeCluster(vault, { shares, restart }, { ...briefly, planOnly: !isRerun, takeOver: true }),
      };
    },
  },
  {
    advice: 'again on each upgraded node',
    cause: 'the new version does not start, and each upgrade is rolled back',
    only: 'openbao-2.7',
    fake: { flavor: 'openbao-2.6' },
    arrange(site) {
      const { fake, vault, shares } = site;
      const restart = ({ id }: { readonly id: string }): void => fake.kill(id);
      const plan = { to: '2.7.2', backup: new MemoryStore(), shares, restart };
      return {
        run: () => upgradeCluster(vault, plan, briefly),
        follow() {
          fake.restart('node2');
          return site.unseal('node2');
        },
      };
    },
  },
  {
    advice: 'Start its old version',
    cause: 'a single node starts the new version before it has a backup',
    only: 'openbao-2.7',
    fake: { flavor: 'openbao-2.6', nodes: 1 },
    arrange(site) {
      const { fake, vault, shares } = site;
      const restart = (): void => fake.restart('node1', { flavor: 'openbao-2.7' });
      const plan = { to: '2.7.2', backup: new MemoryStore(), allowDowntime: true, shares, restart };
      return {
        run() {
          restart();
          return upgradeCluster(vault, plan);
        },
        follow() {
          fake.restart('node1', { flavor: 'openbao-2.6' });
          return site.unseal('node1');
        },
      };
    },
  },
  {
    advice: 'make "restart" configure',
    cause: 'a restart does not configure the new seal',
    arrange: site => migrate(site, id => site.fake.restart(id)),
  },
  {
    advice: 'has no pending migration after its restart',
    cause: 'a restarted node has no pending migration',
    only: 'vault-2.0',
    arrange(site) {
      site.rewrite(/seal-status/, (_, { sealed }) => !sealed && { migration: false });
      return migrate(site);
    },
  },
  {
    advice: 'No such restart was seen',
    cause: 'the restarts without the previous seal do nothing',
    fake: { seal: transit },
    arrange: site =>
      migrate(site, (_, restart, keepPreviousSeal) => keepPreviousSeal && restart(), 'transit'),
  },
  {
    advice: 'run it again with the same plan',
    cause: 'the connection breaks at each unseal of a seal migration',
    arrange(site) {
      site.fake.faults.on({ path: 'sys/unseal' }).reset('before');
      return migrate(site);
    },
  },
  {
    advice: 'no active node shows how far that got',
    cause: 'every node is sealed in the rollback of a seal migration',
    isOutage: true,
    arrange(site) {
      for (const { id } of site.nodes) site.fake.restart(id, { seal: transit });
      return { ...migrate(site), run: migrate(site, working, 'transit').run };
    },
  },
];
