/** `VAULT_LIFECYCLE_HISTORIES=5000` plays more histories, and `VAULT_LIFECYCLE_SEED` other ones. */
import { expect, it } from 'vitest';
import { fakeSite } from './fake-site.ts';
import { nightlySeeds, playHistory } from './history.ts';
import { allSteps, playHistories } from './play.ts';
import { type Product, today } from './product.ts';

const numRuns = Number(process.env['VAULT_LIFECYCLE_HISTORIES'] ?? 60);
const situations = [
  'absent node replaced',
  'backup rejects other shares',
  'bootstrap with outdated keys',
  'emergency login',
  'killed restore',
  'killed script',
  'namespace sealed before a restore',
  'newer version',
  'node missed a rotation',
  'node opened with earlier shares',
  'old shares destroyed',
  'older node rejected',
  'older node upgraded',
  'recovery across a migration',
  'restart of every node',
  'recovery across a rekey',
  'restore across a migration',
  'restore across a rekey',
  'restore across a rotation',
  'restore backwards',
  'restore forwards',
  'restore restarts the nodes',
  'rollback by restore',
  'rollback in place',
  'SIGTERM to a leader',
  'SIGTERM to a standby',
];
/** Sixty histories may miss these situations. The histories on real servers cover them. */
const rare = ['restore rejects a newer version', 'restore seals the nodes'];

it(`a fake cluster stays unsealable, restorable and administrable through ${numRuns} random sequences of operations`, {
  timeout: numRuns * 60_000,
}, async () => {
  const { 'complete history': completed, ...met } = await playHistories({ site: fakeSite, numRuns });
  console.table(met);
  expect(completed).toBe(numRuns);
  const usual = Object.keys(met).filter(name => !rare.includes(name));
  expect(usual.sort()).toEqual([...allSteps.map(({ name }) => name), ...situations].sort());
});

it.each([
  ['openbao-2.6', 'openbao-2.7', ['restore a namespace with its own seal', 'older node rejected']],
  ['vault-1.21', 'vault-2.0', ['older node upgraded']],
] as const)('nightly runs on %s and %s include upgrades and restores', async (previous, newest, own) => {
  const met: string[] = [];
  for (const [flavor, seeds] of [
    [previous, nightlySeeds.previous],
    [newest, nightlySeeds.newest],
  ] as const) {
    for (const seed of seeds) {
      const site = { ...(await fakeSite(seed, flavor)), aside: undefined };
      met.push(...(await playHistory(site, { seed, length: 15 })).flatMap(outcome => outcome.met));
    }
  }
  const wanted = [
    'restore into another cluster',
    'restore while a node is down',
    'restore across a raft TLS rotation',
    'absent node replaced',
    'a node returns empty',
    'migrate the seal',
    'newer version',
    'restore rejects a newer version',
    ...own,
  ];
  expect(wanted.filter(name => !met.includes(name))).toEqual([]);
});

it.each([
  ['restoreSnapshot', ['rekey', 'restore'], /invariant 1: the valid shares do not open/],
  ['rekeyCluster', ['rekey'], /invariant 2: the shares of a kept backup were destroyed/],
  ['rotateKeyring', ['stop a node', 'rotate', 'months pass'], /invariant 4: a node cannot read the data/],
  ['bootstrapCluster', ['months pass'], /invariant 3: the administrator cannot log in/],
  ['bootstrapCluster', ['rekey', 'bootstrap again'], /invariant 4: a bootstrap passes/],
] as const)('the model test catches %s without nextSteps in a run of %j', async (name, only, broken) => {
  const silent = async (...given: unknown[]) => {
    const forced = name === 'restoreSnapshot' ? [...given.slice(0, 2), { force: true }] : given;
    return { ...(await Reflect.apply(today[name], undefined, forced)), nextSteps: [] };
  };
  const product = { ...today, [name]: silent };
  await expect(
    playHistories({ site: fakeSite, product, only, length: 4, seed: 1, endOnFailure: true }),
  ).rejects.toThrow(broken);
});

it('the model-based test fails if restoreSnapshot does not report stale standbys', async () => {
  const product: Product = {
    ...today,
    restoreSnapshot: async (...given) => ({ ...(await today.restoreSnapshot(...given)), nodes: [] }),
  };
  const site = (seed: number) => fakeSite(seed, 'openbao-2.7');
  await expect(
    playHistories({ site, product, only: ['restore'], length: 2, seed: 1, endOnFailure: true }),
  ).rejects.toThrow(
    /invariant 5: through node\d, team-1\/app gives 403 instead of "of team 1"; team-\d\/app gives \d+ instead of 403/,
  );
});

it.each<[string, string, RegExp, Partial<Product>]>([
  [
    'a recoverSecrets that always overwrites',
    'recover a secret',
    /invariant 4: a recovery overwrites/,
    {
      recoverSecrets: (vault, backup, plan) =>
        today.recoverSecrets(vault, backup, { ...plan, overwrite: true }),
    },
  ],
  [
    'a recoverSecrets that only plans and never writes',
    'recover a secret',
    /invariant 5: through node1, secret\/app gives 404/,
    {
      recoverSecrets: (vault, backup, plan) =>
        today.recoverSecrets(vault, backup, { ...plan, planOnly: true }),
    },
  ],
])('the model-based test fails for %s', async (_, name, broken, fault) => {
  const product = { ...today, ...fault };
  await expect(
    playHistories({ site: fakeSite, product, only: [name], length: 2, seed: 1, endOnFailure: true }),
  ).rejects.toThrow(broken);
});
