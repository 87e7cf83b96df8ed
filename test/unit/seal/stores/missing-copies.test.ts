import { expect, it, onTestFinished, vi } from 'vitest';
import { bootstrapCluster, rehearseShares, rekeyCluster } from '../../../../src/lifecycle/index.ts';
import { keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { storedShares } from '../../../../src/seal/stores/stored-shares.ts';
import { type MemoryStore, memoryStore, savedIn } from '../memory-store.ts';
import { openCluster } from '../open-cluster.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };
const missing = 'safe.json: has no keys that can be read';

/** A cluster whose keys are in `office.json`, and no longer in `safe.json`. */
function site() {
  const cluster = openCluster();
  const named = (name: string): MemoryStore => Object.assign(memoryStore(), { name });
  const [office, safe] = [named('office.json'), named('safe.json')];
  office.keys = { keys: cluster.keys, root_token: cluster.options.token };
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return { ...cluster, office, safe, warnings: () => warn.mock.calls.map(([message]) => message) };
}

it('rehearseShares labels each share with the key store that has it, and keyStores warns once of an empty store', async () => {
  const { vault, office, safe, warnings } = site();
  const store = keyStores([office, safe]);
  for (let run = 0; run < 2; run++)
    expect((await rehearseShares(vault, storedShares(store))).proven[0]).toBe('office.json keys[0]');
  expect(warnings()).toEqual([`keyStores: a copy of the keys is missing: ${missing}`]);
});

it('keyStores does not warn of an empty store if onProblem is set, or if that store distributes shares to holders', async () => {
  const { office, safe, warnings } = site();
  await keyStores([office, safe], { onProblem() {} }).load();
  await keyStores([office, { ...safe, init: scheme }]).load();
  expect(warnings()).toEqual([]);
});

it('storedShares labels a share from nested keyStores with only the store that has it', async () => {
  const { office, safe } = site();
  const { value } = await storedShares(keyStores([keyStores([office, safe])])).next();
  expect(value).toMatchObject({ holder: 'office.json keys[0]' });
});

it('storedShares labels a share with the stores that agree on it, and not with a store that has different keys', async () => {
  const { office, safe } = site();
  safe.keys = { keys: ['aa'] };
  const store = keyStores([safe, office, { ...office, name: 'bank.json' }], { atLeast: 2 });
  expect((await storedShares(store).next()).value).toMatchObject({
    holder: 'office.json, bank.json keys[0]',
  });
});

it('keyStores warns again when a second store loses its keys', async () => {
  const { office, safe, warnings } = site();
  const store = keyStores([office, safe, Object.assign(memoryStore(), { keys: office.keys })]);
  await store.load();
  office.keys = undefined;
  await store.load();
  expect(warnings()).toEqual([expect.stringContaining(missing), expect.stringContaining('office.json')]);
});

it('a rerun of bootstrapCluster lists a key store that lacks the keys in nextSteps', async () => {
  const { fake, vault, office, safe } = site();
  const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
  const plan = { init: scheme, keyStore: keyStores([office, safe]), revokeRootToken: false };
  expect((await bootstrapCluster(nodes, plan)).nextSteps).toEqual([expect.stringContaining(missing)]);
});

it('a rerun of rekeyCluster names the store that has the shares, and lists the empty one in nextSteps', async () => {
  const { vault, keys: shares, office, safe } = site();
  office.keys = undefined;
  const rekey = () =>
    rekeyCluster(vault, { backup: false, ...scheme, shares, keyStore: keyStores([office, safe]) });
  expect((await rekey()).nextSteps?.join()).not.toContain('is missing');
  safe.keys = undefined;
  const { detail, nextSteps } = await rekey();
  expect(detail).toMatch(/its shares are in office\.json$/);
  expect(nextSteps).toContainEqual(expect.stringContaining(missing));
});

it("a key store's error message, which may contain keys, appears in no warning and not in nextSteps", async () => {
  const { fake, vault, keys, office, safe, warnings } = site();
  safe.load = () => Promise.reject(new Error(`bad record ${keys[0]}`));
  const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
  const plan = { init: scheme, keyStore: keyStores([office, safe]), revokeRootToken: false };
  const { nextSteps } = await bootstrapCluster(nodes, plan);
  const problems: string[] = [];
  await keyStores([office, safe], { onProblem: ({ problem }) => problems.push(problem) }).load();
  expect([...warnings(), ...nextSteps].join()).not.toContain('bad record');
  expect(warnings()).toEqual(['keyStores: a copy of the keys is missing: safe.json: could not be read']);
  expect(problems).toEqual(['bad record [not shown]']);
});

it('rekeyCluster does not report the keys as missing from a write-only store that has just saved them', async () => {
  const { vault, keys: shares, office, safe, warnings } = site();
  office.keys = undefined;
  safe.sealed = true;
  const { nextSteps } = await rekeyCluster(vault, {
    backup: false,
    ...scheme,
    shares,
    keyStore: keyStores([office, safe]),
  });
  expect([...warnings(), ...(nextSteps ?? [])].join()).not.toContain('is missing');
});

it('rekeyCluster reports the keys as missing from a write-only store that failed to save them', async () => {
  const { vault, keys: shares, office, safe } = site();
  office.keys = undefined;
  Object.assign(safe, { sealed: true, init: scheme, fails: 'before' });
  const keyStore = keyStores([office, safe], { atLeast: 1 });
  const { nextSteps } = await rekeyCluster(vault, {
    backup: false,
    ...scheme,
    shares,
    keyStore,
    newShares: savedIn(office),
  });
  expect(nextSteps).toContainEqual(expect.stringContaining('is missing: safe.json'));
});

it('keyStores warns of a store that loses its keys after a successful save and load', async () => {
  const { keys, office, safe, warnings } = site();
  const store = keyStores([office, safe]);
  await store.save({ keys });
  await store.load();
  safe.keys = undefined;
  await store.load();
  expect(warnings()).toEqual([expect.stringContaining(missing)]);
});
