import { onTestFinished } from 'vitest';
import { certificate } from '../../../src/engines/index.ts';
import { openSession, tokenMethod, type VaultClient } from '../../../src/index.ts';
import { backupSchedule, openSnapshot } from '../../../src/lifecycle/index.ts';
import { cliToken } from '../../../src/node/index.ts';
import { LeaseSet, loadConfig, secretCache, watchSecret } from '../../../src/secrets/index.ts';
import { createFakeCluster, type FakeVault } from '../../../src/testing/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import { snapshotOf } from '../../unit/lifecycle/snapshot-reader/random-tree.ts';
import { mountPki } from '../../unit/node/certificates/tools.ts';
import { exported } from '../public-api.ts';
import { checker, fieldsOf, signatureOf } from './signatures.ts';
import { anySchema, type Method } from './try-call.ts';

function closed<Handle extends { close(): unknown }>(handle: Handle): Handle {
  onTestFinished(async () => void (await handle.close()));
  return handle;
}

const leased = {
  name: 'lease',
  issue: async () => ({ lease_id: 'lease/1', lease_duration: 3600, renewable: false, data: {} }),
};

type Open = (vault: VaultClient, fake: FakeVault) => unknown;

const snapshot = async (vault: VaultClient, fake: FakeVault) =>
  closed(await openSnapshot(await snapshotOf(vault), { shares: fake.keys.unseal }));

/** The objects with methods that no client leads to, by the name of their type. */
const handles: Readonly<Record<string, readonly [name: string, Open]>> = {
  Session: ['session', async vault => closed(await openSession(vault, tokenMethod('root')))],
  SecretCache: ['cache', vault => closed(secretCache(vault))],
  CachedKv2: ['cache.kv', vault => closed(secretCache(vault)).kv('secret')],
  CachedKv1: ['cache.kv1', vault => closed(secretCache(vault)).kv1('cubbyhole')],
  LeaseSet: ['leaseSet', vault => closed(new LeaseSet(vault))],
  Lease: ['lease', vault => closed(new LeaseSet(vault)).issue(leased as never)],
  LoadedConfig: [
    'config',
    async vault => closed(await loadConfig(vault, { from: 'secret/path', schema: anySchema })),
  ],
  SecretWatch: [
    'watch',
    async vault => closed(await watchSecret(vault, { mount: 'secret', path: 'path', onChange() {} })),
  ],
  BackupSchedule: [
    'schedule',
    vault =>
      closed(
        backupSchedule(
          vault,
          { store: new MemoryStore(), everyMs: 3_600_000 },
          { signal: AbortSignal.abort() },
        ),
      ),
  ],
  OpenedSnapshot: ['snapshot', snapshot],
  SnapshotSecrets: [
    'snapshot.secrets',
    async (vault, fake) => (await snapshot(vault, fake)).secrets('secret'),
  ],
  CliToken: ['cliToken', () => cliToken({})],
  RenewingCertificate: [
    'certificate',
    async vault => {
      await mountPki(vault, 'pki');
      return closed(await certificate(vault, { role: 'web', request: { common_name: 'localhost' } }));
    },
  ],
  FakeVault: ['fake', (_, fake) => fake],
  FakeCluster: ['cluster', () => createFakeCluster({ seed: 1 })],
  FakeClock: ['fake.clock', (_, fake) => fake.clock],
  Faults: ['fake.faults', (_, fake) => fake.faults],
  FaultKinds: ['fake.faults.on', (_, fake) => fake.faults.on({ path: 'sys/audit' })],
  RequestLog: ['fake.requests', (_, fake) => fake.requests],
  Inspector: ['fake.inspect', (_, fake) => fake.inspect],
};

export const handleMethods: readonly Method[] = Object.entries(handles).flatMap(([owner, [name, open]]) => {
  const symbol = exported.get(owner)?.symbol;
  if (symbol === undefined) throw new Error(`the package exports no type ${owner}`);
  return fieldsOf(checker.getDeclaredTypeOfSymbol(symbol)).flatMap(field => {
    const last = field.type.getCallSignatures().at(-1);
    const on: Method['on'] = async (vault, fake) => {
      const handle = Object(await open(vault, fake));
      return handle[field.name].bind(handle);
    };
    return last === undefined ? [] : [{ ...signatureOf(`${name}.${field.name}`, last), owner, on }];
  });
});
