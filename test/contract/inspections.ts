import { expect } from 'vitest';
import { tokenEntries } from '../../src/audit/index.ts';
import type { Session } from '../../src/index.ts';
import * as lifecycle from '../../src/lifecycle/index.ts';
import { assertCapabilities } from '../../src/policy/index.ts';
import { listFolder, readFolder, readSubkeys } from '../../src/secrets/index.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import type { ReadySubject } from './shared.ts';
import { target } from './target.ts';

interface Situation {
  readonly subject: ReadySubject;
  /** Whether others are halfway through a rekey. */
  readonly isRekeying: boolean;
}

type Inspection = (session: Session, situation: Situation) => Promise<unknown>;

const planOnly = true;
const otherRekey = 'another rekey is in progress';

/** Every exported inspection and dry run. Each name begins with that of the export. */
export const inspections: Readonly<Record<string, Inspection>> = {
  findLeader: session => lifecycle.findLeader(session),
  findRootTokens: async session => expect(await lifecycle.findRootTokens(session)).toHaveLength(1),
  readKeyAges: async session => expect((await lifecycle.readKeyAges(session)).rootTokens).toHaveLength(1),
  surveyCluster: session => lifecycle.surveyCluster(session),
  async 'surveyCluster, with lookUpTokens'(session) {
    const { settings } = await lifecycle.surveyCluster(session, { lookUpTokens: true, timeoutMs: 60_000 });
    expect(settings.value?.tokens).toMatchObject([{ value: { isRoot: true } }]);
  },
  async watchCluster(session) {
    for await (const _ of lifecycle.watchCluster(session, { format: 1 })) break;
  },
  async rehearseShares(session, { subject, isRekeying }) {
    const rehearsal = lifecycle.rehearseShares(session, subject.unsealKeys);
    if (isRekeying) await expect(rehearsal).rejects.toThrow(otherRekey);
    else expect((await rehearsal).proven).toHaveLength(3);
  },
  assertCapabilities: session => assertCapabilities(session, { 'secret/data/app/db': ['read'] }),
  tokenEntries(session) {
    const entry = { time: '', type: 'request', request: { operation: 'read', path: 'a' } } as const;
    return tokenEntries(session, [entry], { token: 'leaked' }).next();
  },
  listFolder: session => listFolder(session, 'secret', 'app'),
  readFolder: session => readFolder(session, 'secret', 'app').next(),
  readSubkeys: session => readSubkeys(session, 'secret', 'app/db'),

  saveSnapshot: session => lifecycle.saveSnapshot(session, new MemoryStore().put('a')),
  takeBackup: session => lifecycle.takeBackup(session, new MemoryStore()),
  listBackups: onBackup(store => lifecycle.listBackups(store)),
  findGoodBackup: onBackup(store => lifecycle.findGoodBackup(store)),
  verifyBackup: onBackup(lifecycle.verifyBackup),
  async pruneBackups(session, { subject }) {
    const store = new MemoryStore();
    await lifecycle.takeBackup(session, store);
    await subject.passTime(1000);
    await lifecycle.takeBackup(session, store);
    const nowMs = subject.clock.nowMs();
    expect(await lifecycle.pruneBackups(store, { last: 1 }, { planOnly, nowMs })).toHaveLength(2);
    expect(await store.list()).toHaveLength(4);
  },
  async recoverSecrets(session, { subject }) {
    const store = new MemoryStore();
    await lifecycle.saveSnapshot(session, store.put('a'));
    await using backup = await lifecycle.openSnapshot(() => store.read('a'), { shares: subject.unsealKeys });
    await lifecycle.recoverSecrets(session, backup, {
      mount: 'secret',
      path: 'app/',
      to: { path: 'copy/' },
      planOnly,
    });
    expect(await session.vault.kv('secret').list('')).toEqual(['app/']);
  },

  bootstrapCluster: (session, { subject }) =>
    bootstrap(session, subject, { token: subject.rootToken, planOnly }),
  async 'bootstrapCluster, rerun with a revoked token'(session, { subject }) {
    const { client_token: token } = await subject.root.auth.token.create({ policies: ['root'] });
    await subject.root.auth.token.revoke(token);
    expect((await bootstrap(session, subject, { token })).nextSteps.join()).toContain('a root token of');
  },
  addNode: (session, { subject }) =>
    lifecycle.addNode(session, spareNode(subject), { shares: subject.unsealKeys }, { planOnly }),
  removeNode: session => lifecycle.removeNode(session, 'node3', { planOnly }),
  async demoteNode(session) {
    const plan = lifecycle.demoteNode(session, 'node3', { planOnly });
    if (hasNonVoters()) expect((await plan).changed).toBe(false);
    else await expect(plan).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
  },
  async promoteNode(session) {
    if (hasNonVoters()) await lifecycle.demoteNode(session, 'node3');
    const plan = lifecycle.promoteNode(session, 'node3', { planOnly });
    if (!hasNonVoters()) return await expect(plan).rejects.toThrow('is a voter already');
    await plan;
    expect((await lifecycle.promoteNode(session, 'node3')).changed).toBe(true);
  },
  replaceNode(session, { subject }) {
    const change = { oldId: 'node3', node: spareNode(subject), join: { shares: subject.unsealKeys } };
    return lifecycle.replaceNode(session, change, { planOnly });
  },
  async upgradeCluster(session, { subject, isRekeying }) {
    const report = planUpgrade(session, subject, false);
    if (isRekeying) await expect(report).rejects.toThrow(otherRekey);
    else expect((await report).nodes).toHaveLength(3);
  },
  async 'upgradeCluster, with takeOver'(session, { subject, isRekeying }) {
    const { unchecked } = await planUpgrade(session, subject, true);
    expect(unchecked.join().includes('a rekey is in progress')).toBe(isRekeying);
  },
};

function onBackup(
  inspect: (store: MemoryStore, manifest: lifecycle.BackupManifest) => Promise<unknown>,
): Inspection {
  return async session => {
    const store = new MemoryStore();
    await inspect(store, await lifecycle.takeBackup(session, store));
    expect(await store.list()).toHaveLength(2);
  };
}

function hasNonVoters(): boolean {
  return target().line.startsWith('openbao');
}

function spareNode({ vault, nodes }: ReadySubject): lifecycle.ClusterNode {
  return { id: 'node4', vault: vault.withNode(nodes[3]?.address ?? '') };
}

function bootstrap(
  { vault }: Session,
  subject: ReadySubject,
  options: lifecycle.BootstrapOptions,
): Promise<lifecycle.BootstrapReport> {
  const nodes = subject.nodes
    .slice(0, 3)
    .map(({ id, address }) => ({ id, vault: vault.withToken(undefined).withNode(address) }));
  const plan = { init: { secret_shares: 3, secret_threshold: 2 }, onKeys() {}, admin: async () => vault };
  return lifecycle.bootstrapCluster(nodes, plan, options);
}

async function planUpgrade(
  session: Session,
  subject: ReadySubject,
  takeOver: boolean,
): Promise<lifecycle.UpgradeReport> {
  const to = (await session.vault.sys.sealStatus()).version.replace(/\d+$/, '99');
  const plan = {
    to,
    shares: subject.unsealKeys,
    backup: new MemoryStore(),
    restart: () => expect.unreachable(),
  };
  return await lifecycle.upgradeCluster(session, plan, { planOnly, takeOver });
}
