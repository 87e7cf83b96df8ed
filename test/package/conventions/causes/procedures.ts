import { tokenEntries } from '../../../../src/audit/index.ts';
import { certificate, remount } from '../../../../src/engines/index.ts';
import { appRole, openSession, tokenMethod } from '../../../../src/index.ts';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { spool } from '../../../../src/node/index.ts';
import { assertCapabilities } from '../../../../src/policy/index.ts';
import * as secrets from '../../../../src/secrets/index.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { MemoryStore } from '../../../unit/lifecycle/memory-store.ts';
import { snapshotOf } from '../../../unit/lifecycle/snapshot-reader/random-tree.ts';
import { mountPki } from '../../../unit/node/certificates/tools.ts';
import { memoryStore } from '../../../unit/seal/memory-store.ts';
import type { Need } from './causes.ts';
import { Reported } from './expect-named.ts';
import { certificateNeeds, config, secret, webCertificate } from './handles.ts';
import { members, type Site } from './site.ts';

export interface Call {
  readonly signal?: AbortSignal;
}

export interface Procedure<Prepared = unknown> {
  /** Default: `usualNeeds`. It must succeed in spite of a cause that breaks anything else. */
  readonly needs?: readonly Need[];
  /** Set if only one product has this operation. */
  readonly only?: FakeFlavor;
  /** Runs before the cause begins. */
  prepare?(site: Site): Prepared | Promise<Prepared>;
  run(site: Site, call: Call, prepared: Prepared): Promise<unknown>;
}

const prepared = <Prepared>(procedure: Procedure<Prepared>): Procedure => procedure;
/** Adds options in place, because `call` may be an instance of a class. */
const extend = <const More extends object>(call: Call, more: More): Call & More =>
  Object.defineProperties(call, Object.getOwnPropertyDescriptors(more)) as Call & More;
const snapshot = ({ root }: Site): Promise<Uint8Array> => snapshotOf(root);
const init = { secret_shares: 3, secret_threshold: 2 };
const folders = { from: { mount: 'secret', path: 'app' }, to: { mount: 'secret', path: 'copy' } };

/** Each name begins with that of an export. */
export const procedures: Readonly<Record<string, Procedure>> = {
  'VaultClient, reading': { run: ({ vault }, call) => vault.kv('secret').get('app/db', call) },
  'VaultClient, writing': { run: ({ vault }, call) => vault.kv('secret').write('app/db', { a: 1 }, call) },
  listFolder: { run: ({ vault }, call) => secrets.listFolder(vault, 'secret', 'app', call) },
  readFolder: { run: ({ vault }, call) => secrets.readFolder(vault, 'secret', 'app', call).next() },
  copyFolder: { run: ({ vault }, call) => secrets.copyFolder(vault, folders, call) },
  moveFolder: { run: ({ vault }, call) => secrets.moveFolder(vault, folders, call) },
  patchMetadata: {
    run: ({ vault }, call) => secrets.patchMetadata(vault, 'secret', 'app/db', { max_versions: 3 }, call),
  },
  readSubkeys: { run: ({ vault }, call) => secrets.readSubkeys(vault, 'secret', 'app/db', call) },
  remount: { run: ({ vault }, call) => remount(vault, { from: 'secret', to: 'moved' }, call) },
  assertCapabilities: {
    run: ({ vault }, call) => assertCapabilities(vault, { 'secret/data/a': ['read'] }, call),
  },
  rotateSecretId: {
    run: ({ vault }, call) =>
      lifecycle.rotateSecretId(vault, { role: 'app', store: id => void id.reveal() }, call),
  },
  tokenEntries: {
    prepare: ({ root }) => root.sys.audit.enable('file', { type: 'file', options: { file_path: 'discard' } }),
    run({ vault }, call) {
      const entry = { time: '', type: 'request', request: { operation: 'read', path: 'a' } } as const;
      return tokenEntries(vault, [entry], { token: 'leaked', ...call }).next();
    },
  },

  'openSession, starting with AppRole': {
    needs: ['network', 'unsealed'],
    run: async ({ vault }, call) =>
      (await openSession(vault, appRole({ roleId: 'app', secretId: 'app' }), call)).close({ revoke: false }),
  },
  'openSession, starting with a token': {
    needs: ['network', 'unsealed', 'token'],
    run: async ({ vault, token }, call) =>
      (await openSession(vault, tokenMethod(token), call)).close({ revoke: false }),
  },
  'certificate, starting': {
    needs: certificateNeeds,
    prepare: ({ root }) => mountPki(root, 'pki'),
    run: async ({ vault }, call) => (await certificate(vault, { ...webCertificate, ...call })).close(),
  },
  'loadConfig, starting': { run: ({ vault }, call) => secrets.loadConfig(vault, config, call) },
  'watchSecret, starting': {
    run: async ({ vault }, call) =>
      (await secrets.watchSecret(vault, { ...secret, onChange() {} }, call)).close(),
  },
  'secretCache, empty': {
    run: ({ vault }, call) => secrets.secretCache(vault).kv('secret').get('app/db', call),
  },

  findLeader: { needs: ['network', 'unsealed'], run: ({ vault }, call) => lifecycle.findLeader(vault, call) },
  surveyCluster: {
    async run({ vault }, call) {
      const { unseen, nodes, leader } = await lifecycle.surveyCluster(
        vault,
        extend(call, { depth: 'status' }),
      );
      if (unseen.length > 0 || leader === undefined)
        throw new Reported(JSON.stringify([unseen, nodes.map(node => node.state)]));
    },
  },
  auditCluster: {
    async run({ vault }, call) {
      const survey = await lifecycle.surveyCluster(vault, extend(call, { depth: 'status' }));
      const audit = lifecycle.auditCluster(survey);
      if (survey.unseen.length > 0 || survey.leader === undefined)
        throw new Reported(
          JSON.stringify(audit.filter(({ result }) => result !== 'pass').map(({ evidence }) => evidence)),
        );
    },
  },
  planRecovery: {
    needs: ['network', 'unsealed'],
    async run({ vault }, call) {
      const plan = lifecycle.planRecovery(
        await lifecycle.surveyCluster(vault, extend(call, { depth: 'status' })),
      );
      if (plan.action !== 'nothing') throw new Reported(lifecycle.renderRunbook(plan));
    },
  },

  unsealNode: {
    needs: ['network'],
    prepare: ({ fake }) => fake.restart('node3'),
    run: (site, call) => lifecycle.unsealNode(site.node('node3').vault, site.shares, call),
  },
  unsealCluster: {
    needs: ['network'],
    prepare: ({ fake }) => fake.restart('node3'),
    run: ({ vault, shares }, call) => lifecycle.unsealCluster(vault, shares, call),
  },
  findRootTokens: { run: ({ vault }, call) => lifecycle.findRootTokens(vault, call) },
  readKeyAges: { run: ({ vault }, call) => lifecycle.readKeyAges(vault, call) },
  rotateKeyring: { run: ({ vault }, call) => lifecycle.rotateKeyring(vault, call) },
  generateRootToken: { run: ({ vault, shares }, call) => lifecycle.generateRootToken(vault, shares, call) },
  withRootToken: {
    run: ({ vault, shares }, call) =>
      lifecycle.withRootToken(vault, shares, root => root.sys.keyStatus(), call),
  },
  rehearseShares: { run: ({ vault, shares }, call) => lifecycle.rehearseShares(vault, shares, call) },
  rekeyCluster: {
    run: ({ vault, shares }, call) =>
      lifecycle.rekeyCluster(vault, { backup: false, ...init, shares, keyStore: memoryStore() }, call),
  },
  revokeRootToken: prepared({
    prepare: ({ root }) => root.auth.token.create({ policies: ['root'] }),
    run: ({ vault }, call, { client_token }) =>
      lifecycle.revokeRootToken(vault.withToken(client_token), { successor: vault }, call),
  }),
  vaultKeyStore: { run: ({ vault }) => lifecycle.vaultKeyStore(vault, 'secret', 'keys').load() },
  migrateSeal: {
    run(site, call) {
      const restart = ({ id }: lifecycle.ClusterNode): void =>
        site.fake.restart(id, { seal: { type: 'transit' } });
      const plan = { backup: false as const, from: 'shamir', to: 'transit', shares: site.shares, restart };
      return lifecycle.migrateSeal(
        members.map(id => site.node(id)),
        plan,
        call,
      );
    },
  },

  initCluster: {
    needs: ['network'],
    run: (site, call) => lifecycle.initCluster(site.node('node4'), init, extend(call, { onKeys() {} })),
  },
  'bootstrapCluster, of a new cluster': prepared({
    needs: ['network'],
    prepare: memoryStore,
    run: (site, call, keyStore) => lifecycle.bootstrapCluster([site.node('node4')], { init, keyStore }, call),
  }),
  'bootstrapCluster, of a running cluster': {
    run(site, call) {
      const plan = { init, onKeys() {}, mounts: { a: { type: 'kv' }, b: { type: 'kv' } } };
      return lifecycle.bootstrapCluster(
        members.map(id => site.node(id)),
        plan,
        extend(call, { token: site.token }),
      );
    },
  },
  joinNode: {
    run: (site, call) =>
      lifecycle.joinNode(site.node('node4'), { member: site.vault, shares: site.shares }, call),
  },
  addNode: {
    run: (site, call) => lifecycle.addNode(site.vault, site.node('node4'), { shares: site.shares }, call),
  },
  removeNode: {
    run: ({ vault }, call) => lifecycle.removeNode(vault, 'node3', extend(call, { stepDown: true })),
  },
  demoteNode: {
    only: 'openbao-2.7',
    run: ({ vault }, call) => lifecycle.demoteNode(vault, 'node3', extend(call, { stepDown: true })),
  },
  promoteNode: {
    only: 'openbao-2.7',
    prepare: ({ root }) => lifecycle.demoteNode(root, 'node3'),
    run: ({ vault }, call) => lifecycle.promoteNode(vault, 'node3', call),
  },
  replaceNode: {
    run(site, call) {
      const change = {
        oldId: 'node3',
        node: site.node('node4'),
        join: { shares: site.shares },
        stepDown: true,
      };
      return lifecycle.replaceNode(site.vault, change, call);
    },
  },
  upgradeCluster: {
    run: ({ vault, fake, shares }, call) =>
      lifecycle.upgradeCluster(vault, { shares, restart: ({ id }) => fake.restart(id) }, call),
  },

  saveSnapshot: { run: ({ vault }, call) => lifecycle.saveSnapshot(vault, new MemoryStore().put('a'), call) },
  takeBackup: { run: ({ vault }, call) => lifecycle.takeBackup(vault, new MemoryStore(), call) },
  restoreSnapshot: prepared({
    prepare: snapshot,
    run: ({ vault }, call, bytes) => lifecycle.restoreSnapshot(vault, bytes, call),
  }),
  rebuildCluster: prepared({
    needs: ['network'],
    prepare: snapshot,
    run: (site, call, source) =>
      lifecycle.rebuildCluster(
        [site.node('node4')],
        source,
        { shares: site.shares, restart: () => site.fake.restart('node4') },
        call,
      ),
  }),
  restoreDrill: prepared({
    needs: ['network'],
    prepare: async site => ({ source: await snapshot(site), token: site.token }),
    run(site, call, { source, token }) {
      const { fake, shares, clock } = site;
      const nodes = [{ ...site.node('node4'), restart: async () => fake.restart('node4') }];
      const plan: lifecycle.RestoreDrillPlan = {
        source,
        shares,
        start: async () => ({ nodes, stop: async () => fake.wipe('node4') }),
        login: node => node.withToken(token),
        canary: async node => 'version' in (await node.kv('secret').get('app/db')).data,
      };
      return lifecycle.restoreDrill(plan, extend(call, { clock }));
    },
  }),
  recoverSecrets: prepared({
    prepare: async site => lifecycle.openSnapshot(await snapshot(site), { shares: site.shares }),
    run: ({ vault }, call, backup) =>
      lifecycle.recoverSecrets(vault, backup, { mount: 'secret', path: 'app/', to: { path: 'copy/' } }, call),
  }),
  openSnapshot: prepared({
    needs: [],
    prepare: snapshot,
    run: async ({ shares, clock }, call, bytes) =>
      (await lifecycle.openSnapshot(bytes, extend(call, { shares, clock }))).close(),
  }),
  spool: { run: async ({ vault }, call) => (await spool(await vault.raft.snapshot(call), call)).close() },
};
