import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type KeyStore, keyStores, rekeyCluster, vaultKeyStore } from '../../../../src/lifecycle/index.ts';
import { holderFiles, keyFile } from '../../../../src/node/index.ts';
import { type KeyMark, parseMark } from '../../../../src/seal/key-generation/key-mark.ts';
import { readKeyGeneration } from '../../../../src/seal/key-generation/read-key-generation.ts';
import { failure } from '../../../support/failure.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { memoryStore, savedIn } from '../../seal/memory-store.ts';
import { emptyServers, init, runningServers, storeOf } from './servers.ts';

const here = 'http://127.0.0.1:8200';
const elsewhere = 'https://staging.example:8200';
const otherKeys = { clusterId: 'staging', generation: '11111111-00000000' };
const foreign = { ...otherKeys, addresses: [elsewhere] };

/** Returns a running cluster, and a plan whose read-only store has that cluster's mark with these changes. */
async function withMark(changes: Partial<KeyMark>, nodes = 1) {
  const servers = runningServers({ nodes });
  const mark = { ...(await readKeyGeneration(servers.root)), ...changes };
  const saveMark = vi.fn(() => Promise.reject(new Error('read-only')));
  const keys = { keys: [...servers.shares], root_token: 'stored-token' };
  const keyStore = storeOf(keys, { loadMark: async () => mark, saveMark });
  const admin = vi.fn(() => servers.root);
  servers.sent.length = 0;
  return {
    ...servers,
    plan: { keyStore, admin, policies: { app: '# changed' }, revokeRootToken: false },
    warnings: captureWarnings(),
    writes: () =>
      servers.sent.filter(({ method }) => !['GET', 'LIST'].includes(method)).map(({ path }) => path),
    hasSentCredentials: () =>
      admin.mock.calls.length > 0 || JSON.stringify(servers.sent).includes(keys.root_token),
  };
}

describe('a bootstrap whose key store has another cluster ID', () => {
  it.each([
    ["that cluster's token", {}],
    ['no token', { token: undefined }],
    ['shares', { shares: ['00'.repeat(33)] }],
  ])('throws after reading only the status, given %s', async (_, options) => {
    const { run, plan, sent, hasSentCredentials } = await withMark(foreign);
    expect(await failure(run(plan, options))).toMatchObject({
      code: 'CLUSTER_MISMATCH',
      message: expect.stringContaining(`the safe is for the cluster staging at ${elsewhere}`),
    });
    expect(sent.map(({ path }) => path)).toEqual(['/v1/sys/seal-status']);
    expect(hasSentCredentials()).toBe(false);
  });

  it('throws if the cluster was still sealed when the run began', async () => {
    const { fake, run, plan, root, writes, hasSentCredentials } = await withMark(foreign);
    const sealed = { ...(await root.sys.sealStatus()), sealed: true, cluster_id: undefined };
    fake.faults.on({ path: '/v1/sys/seal-status' }).respond(200, sealed).times(1);
    expect((await failure(run(plan, { token: undefined }))).code).toBe('CLUSTER_MISMATCH');
    expect([writes(), hasSentCredentials()]).toEqual([[], false]);
  });

  it.each([
    ["that cluster's token", {}, ['app']],
    ['no token', { token: undefined }, []],
    ['a rejected token', { token: 'expired' }, []],
    ['the stored token', { token: 'stored-token' }, []],
  ])(
    'reports a conflict in a dry run with %s, and sends no stored credential',
    async (_, options, changed) => {
      const { run, plan, writes, hasSentCredentials } = await withMark(foreign);
      const { conflicts, changes, nextSteps } = await run(plan, { ...options, planOnly: true });
      expect(conflicts).toMatchObject([{ kind: 'cluster', stopsRun: true, message: nextSteps[0] }]);
      expect(changes?.map(({ name }) => name)).toEqual(changed);
      expect([writes(), hasSentCredentials()]).toEqual([[], false]);
    },
  );
});

it('a bootstrap with the nodes of two clusters says which addresses belong to which', async () => {
  const { run, edit } = runningServers({ nodes: 3 });
  edit('/seal-status', (body, id) => Object.assign(body, { cluster_id: id === 'node2' ? 'green' : 'blue' }));
  expect((await failure(run())).message).toMatch(/:8200, \S+:8220 to blue; \S+:8210 to green/);
});

it.each<[string, Partial<KeyMark>]>([
  ['another ID, and the same address', { ...otherKeys, addresses: [here] }],
  ['another ID, and no addresses', otherKeys],
  ['no ID, and other shares', { ...otherKeys, clusterId: undefined }],
])('a bootstrap whose key store has %s writes nothing', async (_, mark) => {
  const { run, plan, writes } = await withMark(mark);
  expect([(await failure(run(plan))).code, writes()]).toEqual(['CLUSTER_MISMATCH', []]);
});

describe('a bootstrap applies its plan', () => {
  it("with an outdated store without an ID, if the cluster accepts that store's root token", async () => {
    const { run, plan, token } = await withMark({ ...otherKeys, clusterId: undefined });
    const keyStore = { ...plan.keyStore, load: async () => ({ root_token: token }) };
    expect((await run({ ...plan, keyStore })).nextSteps).toEqual([expect.stringContaining('is outdated')]);
  });

  it.each<[string, Partial<KeyMark>]>([
    ['its own store', {}],
    ['a store from before a move', { addresses: [elsewhere] }],
  ])('with %s, which it only reads, and the next dry run is clean', async (_, mark) => {
    const { run, plan, warnings, hasSentCredentials } = await withMark(mark);
    expect((await run(plan, { token: undefined })).changes).toHaveLength(1);
    expect(await run(plan, { planOnly: true })).toMatchObject({ changes: [], conflicts: [], nextSteps: [] });
    expect([warnings, hasSentCredentials()]).toEqual([[], true]);
    expect(plan.keyStore.saveMark).not.toHaveBeenCalled();
  });

  it('with a warning if the store is empty, as when its path is mistyped', async () => {
    const { run, plan, warnings } = await withMark({});
    await run({ ...plan, keyStore: storeOf(undefined, { loadMark: async () => undefined }) });
    expect(warnings).toEqual([expect.stringContaining('does not say which cluster it is for')]);
  });

  it('with only a next step if a rekey has outdated the store', async () => {
    const { run, plan, warnings } = await withMark({ generation: otherKeys.generation });
    expect((await run(plan)).nextSteps).toEqual([expect.stringContaining('is outdated')]);
    expect(warnings).toEqual([]);
  });

  it.each<[number, string, Partial<KeyStore>]>([
    [0, 'keeps no mark', {}],
    [1, 'cannot read its mark', { loadMark: () => Promise.reject(new Error('denied')) }],
  ])('with %i warnings if a custom store %s', async (count, _, methods) => {
    const { run, plan, shares, warnings } = await withMark({});
    const report = await run({ ...plan, keyStore: storeOf({ keys: [...shares] }, methods) });
    expect([report.changes?.length, report.nextSteps, warnings.length]).toEqual([1, [], count]);
  });

  it.each([
    [1, 'another root token', false],
    [0, 'the root token that the cluster accepts', true],
  ])(
    'with %i warnings if the store has no mark, shares that cannot be tested, and %s',
    async (count, _, isOwn) => {
      const { run, plan, token, warnings } = await withMark({});
      const keys = { keys: [], root_token: isOwn ? token : 'stored-token' };
      await run({ ...plan, keyStore: storeOf(keys, { loadMark: async () => undefined }) });
      expect(warnings).toHaveLength(count);
    },
  );
});

describe('the marks of key stores', () => {
  const holders = [
    'age13y07647wjp4lnyh6zg4d7tpvatxqcddxlknds3j9g5kwdkerrs0ssdhgf4',
    'age1werud40mv008hstl0srnsa8m5maugqax0vnha9nsp6zvw92mspzqttvm06',
    'age1q8lcwzpm0g4x8cl0qnrxx06w0phxxwurtacvqlvgdhqr7xzyu5eq3jy3w2',
  ].map((age, index) => ({ name: `holder${index}`, age }));

  async function inVault(): Promise<KeyStore> {
    const { root } = runningServers({ seed: 99 });
    await root.sys.mounts.enable('keys', { type: 'kv-v2' });
    return vaultKeyStore(root, 'keys', 'prod');
  }

  it.each<[string, (path: string) => KeyStore | Promise<KeyStore>]>([
    ['keyFile', keyFile],
    ['holderFiles', path => holderFiles(path, holders, { threshold: 2, rootTokenTo: 'holder0' })],
    ['vaultKeyStore', inVault],
    ['keyStores', path => keyStores([keyFile(path), keyFile(`${path}-copy`)])],
  ])('are saved in %s by a bootstrap and by a rekey, and protect another cluster', async (_, open) => {
    const folder = mkdtempSync(join(tmpdir(), 'addresses-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const warnings = captureWarnings();
    const [first, second] = [await open(join(folder, 'first')), await open(join(folder, 'second'))];
    await emptyServers({ seed: 1 }).run({ keyStore: first });
    const { root, shares, run } = runningServers({ seed: 2 });
    const holding = memoryStore();
    const plan = { ...init, shares, keyStore: second, onKeys: holding.save, newShares: savedIn(holding) };
    await rekeyCluster(root, { ...plan, backup: false });
    expect((await run({ keyStore: second, revokeRootToken: false })).nextSteps).toEqual([]);

    const other = runningServers({ seed: 3, basePort: 9200 });
    for (const keyStore of [first, second]) {
      expect((await failure(other.run({ keyStore }))).code).toBe('CLUSTER_MISMATCH');
    }
    expect(warnings).toEqual([]);
  });

  it('have the addresses of any copy in keyStores', async () => {
    const mark = { seal: 'shamir', shares: 3, threshold: 2, ...otherKeys };
    const copies = [mark, { ...mark, addresses: [here] }].map((one, at) =>
      storeOf(undefined, { name: `copy ${at}`, loadMark: async () => one }),
    );
    expect((await keyStores(copies).loadMark?.())?.addresses).toEqual([here]);
  });

  it.each([[here], [null], [[here, 1]]])('load without damaged addresses: %j', addresses => {
    const mark = { seal: 'shamir', shares: 3, threshold: 2 };
    expect(parseMark({ ...mark, addresses })).toEqual(mark);
  });
});
