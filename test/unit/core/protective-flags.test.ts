import { expect, it } from 'vitest';
import { certificate } from '../../../src/engines/index.ts';
import { isVaultError, openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { httpsAgent } from '../../../src/node/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { MemoryStore } from '../lifecycle/memory-store.ts';
import { snapshotOf } from '../lifecycle/snapshot-reader/random-tree.ts';
import { mountPki } from '../node/certificates/tools.ts';

/** A procedure reads its options before it looks at this signal, and then stops. */
const signal = AbortSignal.abort();
const nodes = (vault: VaultClient) => [{ id: 'node1', vault }];
const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys() {} };
const open = (vault: VaultClient, token: string, options?: object) =>
  openSession(vault, tokenMethod(token), options);

type Call = (vault: VaultClient, flag: object, token: string, shares: readonly string[]) => unknown;

const rows: [call: string, key: string, protects: boolean, Call][] = [
  [
    'restoreSnapshot',
    'reject_other_cluster',
    true,
    (vault, flag) => lifecycle.restoreSnapshot(vault, new Uint8Array(), { signal, ...flag }),
  ],
  [
    'restoreSnapshot',
    'rejectOtherClusters',
    true,
    (vault, flag) => lifecycle.restoreSnapshot(vault, new Uint8Array(), { signal, ...flag }),
  ],
  [
    'pruneBackups',
    'plan_only',
    true,
    (_, flag) => lifecycle.pruneBackups(new MemoryStore(), { last: 1 }, flag),
  ],
  ['pruneBackups', 'whatIf', true, (_, flag) => lifecycle.pruneBackups(new MemoryStore(), { last: 1 }, flag)],
  [
    'removeNode',
    'plan_only',
    true,
    (vault, flag) => lifecycle.removeNode(vault, 'node2', { signal, ...flag }),
  ],
  [
    'upgradeCluster',
    'plan_only',
    true,
    (vault, flag) => lifecycle.upgradeCluster(vault, { restart() {} }, { signal, ...flag }),
  ],
  [
    'recoverSecrets',
    'plan_only',
    true,
    async (vault, flag, _, shares) => {
      await using view = await lifecycle.openSnapshot(await snapshotOf(vault), { shares });
      await lifecycle.recoverSecrets(vault, view, { mount: 'secret', path: 'a', signal, ...flag });
    },
  ],
  [
    'bootstrapCluster',
    'plan_only',
    true,
    (vault, flag) => lifecycle.bootstrapCluster(nodes(vault), plan, { signal, ...flag }),
  ],
  [
    'bootstrapCluster',
    'emergency_login',
    true,
    (vault, flag) => lifecycle.bootstrapCluster(nodes(vault), { ...plan, ...flag }, { signal }),
  ],
  [
    'bootstrapCluster',
    'revoke_root_token',
    false,
    (vault, flag) => lifecycle.bootstrapCluster(nodes(vault), { ...plan, ...flag }, { signal }),
  ],
  [
    'the options of bootstrapCluster',
    'revoke_root_token',
    false,
    (vault, flag) => lifecycle.bootstrapCluster(nodes(vault), plan, { signal, ...flag }),
  ],
  [
    'the init of bootstrapCluster',
    'revokeRootToken',
    false,
    (vault, flag) =>
      lifecycle.bootstrapCluster(nodes(vault), { ...plan, init: { ...plan.init, ...flag } }, { signal }),
  ],
  [
    'rekeyCluster',
    'Compromised',
    true,
    (vault, flag) =>
      lifecycle.rekeyCluster(
        vault,
        { shares: [], secret_shares: 3, secret_threshold: 2, onKeys() {}, ...flag },
        { signal },
      ),
  ],
  [
    'planRecovery',
    'shares_at_hand',
    false,
    (_, flag) => lifecycle.planRecovery({ nodes: [], ...flag } as never),
  ],
  [
    'openSession',
    'revoke_replaced',
    false,
    async (vault, flag, token) => (await open(vault, token, flag)).close({ revoke: false }),
  ],
  [
    'session.close',
    'revokeToken',
    false,
    async (vault, flag, token) => {
      await using session = await open(vault, token);
      await session.close(flag);
    },
  ],
  [
    'leases.close',
    'Revoke',
    false,
    async (vault, flag) => {
      await using leases = new LeaseSet(vault);
      await leases.close(flag);
    },
  ],
  [
    'httpsAgent',
    'trust_issuer',
    true,
    async (vault, flag) => {
      await mountPki(vault, 'pki');
      await using live = await certificate(vault, { role: 'web', request: { common_name: 'localhost' } });
      httpsAgent(live, flag).destroy();
    },
  ],
];

it.each(rows)('%s rejects %s only if it is %s', async (_, key, protects, call) => {
  captureWarnings();
  const rejects = async (value: boolean): Promise<boolean> => {
    const fake = createFakeVault({ storage: 'raft' });
    const root = new VaultClient(fake.clientOptions);
    try {
      await call(root, { [key]: value }, fake.keys.root, fake.keys.unseal);
      return false;
    } catch (error) {
      return isVaultError(error, 'INVALID_INPUT') && String(Object(error).where).endsWith(key);
    }
  };
  expect({ true: await rejects(true), false: await rejects(false) }).toEqual({
    true: protects,
    false: !protects,
  });
});

it.each<[string, unknown, (vault: VaultClient, options: object) => Promise<unknown>]>([
  ['_dryRun', 'true', (_, options) => lifecycle.pruneBackups(new MemoryStore(), { last: 1 }, options)],
  ['_dryRun', true, (vault, options) => lifecycle.removeNode(vault, 'node2', options)],
  ['_dryRun', true, (vault, options) => vault.kv('secret').deleteMetadata('app', options)],
  ['_version', 1, (vault, options) => vault.kv('secret').deleteMetadata('app', options)],
  ['_checkAndSet', 0, (vault, options) => vault.kv('secret').write('app', {}, options)],
  ['_wrapTTL', '5m', (vault, options) => vault.kv('secret').get('app', options)],
  ['_wrapTTL', '5m', (vault, options) => vault.read('secret/data/app', {}, options)],
])('the private field %s of a class is rejected if it is %j (case %#)', async (where, value, call) => {
  const vault = new VaultClient(createFakeVault().clientOptions);
  await expect(call(vault, Object.assign(new (class {})(), { [where]: value }))).rejects.toMatchObject({
    where,
  });
});
