import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { certificate } from '../../../src/engines/index.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { isVaultError, openSession, type Session, tokenMethod, VaultClient } from '../../../src/index.ts';
import { openSnapshot } from '../../../src/lifecycle/index.ts';
import type { StandardSchema } from '../../../src/secrets/config/standard-schema.ts';
import { createFakeVault, type FakeVault } from '../../../src/testing/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import { snapshotOf } from '../../unit/lifecycle/snapshot-reader/random-tree.ts';
import { mountPki } from '../../unit/node/certificates/tools.ts';
import { type Change, type Samples, sampleArguments } from './sample-arguments.ts';
import type { Export, Signature } from './signatures.ts';

export interface Outcome {
  readonly value?: unknown;
  readonly error?: unknown;
  /** The HTTP methods of the requests that were sent. */
  readonly sent: readonly string[];
  /** Whether the last request had the `X-Vault-Wrap-TTL` header. */
  readonly wrapped: boolean;
}

export interface Method extends Signature {
  /** The name of the type that has the method. */
  readonly owner: string;
  on(vault: VaultClient, fake: FakeVault): Promise<Callable>;
}

export type Callee = Export | Method;
export type Callable = (...values: unknown[]) => unknown;

interface Trial {
  readonly change?: Change | ((session: Session) => Change);
  /** Aborts the call at its first request. Procedures would wait for a cluster that is not there. */
  readonly untilSent?: boolean;
}

/** Calls with sample arguments on a new fake server. Anything that the call starts is stopped after the test. */
export async function tryCall(callee: Callee, { change, untilSent }: Trial = {}): Promise<Outcome> {
  const fake = createFakeVault({ rootToken: 'root', storage: 'raft', seed: 1 });
  const stop = new AbortController();
  let sent: string[] | undefined;
  let wrapped = false;
  const transport: Transport = request => {
    sent?.push(request.method);
    wrapped = new Headers(request.headers).has('X-Vault-Wrap-TTL');
    if (sent !== undefined && untilSent) stop.abort();
    return fake.transport(request);
  };
  const options = { address: fake.url, transport, token: 'root', retry: { attempts: 1 } };
  const vault = new VaultClient(options);
  await vault.kv('secret').write('path', { a: 'b' });
  const session = await openSession(vault, tokenMethod('root'));
  onTestFinished(() => {
    stop.abort();
    return session.close({ revoke: false });
  });
  const samples = {
    ...plainSamples(),
    ...('file' in callee && (await costlySamples(callee, session, fake.keys.unseal))),
    VaultClient: session.vault,
    VaultClientOptions: options,
    Session: session,
    ShareSource: fake.keys.unseal,
    signal: stop.signal,
  };
  const values = sampleArguments(callee, samples, typeof change === 'function' ? change(session) : change);
  const call = 'on' in callee ? await callee.on(vault, fake) : await load(callee);
  sent = [];
  try {
    const returned = call(...values);
    if (!untilSent && 'close' in Object(returned)) return { value: returned, sent, wrapped };
    const value = await returned;
    if (callee.name.endsWith('.listen')) await Object(value).close();
    // A generator checks its arguments at the first `next()`.
    const first = Object(value).next?.();
    // It sends no request, and waits for the next line.
    if (callee.name === 'followAuditLog') stop.abort();
    return { value: (await first) ?? value, sent, wrapped };
  } catch (error) {
    return { error, sent, wrapped };
  }
}

export async function load({ file, name, isClass }: Export): Promise<Callable> {
  const found = (await import(file))[name];
  return isClass ? (...values) => new found(...values) : found;
}

/** Whether the call threw `INVALID_INPUT` for this option, and not for a bad sample. */
export function isRejected({ error }: Outcome, about: string): boolean {
  return isVaultError(error, 'INVALID_INPUT') && error.message.includes(about);
}

/** Returns `rejected` if the call was rejected before any request, and otherwise what happened. */
export function verdict(outcome: Outcome, about: string): string {
  if (isRejected(outcome, about) && outcome.sent.length === 0) return 'rejected';
  return `${outcome.error ?? 'accepted'}, after ${outcome.sent.length} requests`;
}

export const anySchema: StandardSchema<unknown> = {
  '~standard': { version: 1, validate: value => ({ value }) },
};

/** Add a value here if a new export rejects what its types allow. */
function plainSamples(): Samples {
  const sealed = 'vault:v1:YQ==';
  return {
    AuthMethod: tokenMethod('root'),
    BackupStore: new MemoryStore(),
    BackupRetention: { last: 1 },
    SnapshotSink: new MemoryStore().put('snapshot'),
    Uint8Array: new Uint8Array(32),
    Needs: { 'secret/data/path': ['read'] },
    TransitItems: [{ plaintext: 'a', input: 'a', ciphertext: sealed, signature: sealed, hmac: sealed }],
    ciphertext: sealed,
    signature: sealed,
    hmac: sealed,
    InitRequest: { secret_shares: 3, secret_threshold: 2 },
    secret_shares: 3,
    secret_threshold: 2,
    entries: [],
    threshold: 2,
    Scheme: { shares: 3, threshold: 2 },
    'lintPolicy.text': 'path "a" { capabilities = ["read"] }',
    'holderFiles.holders': ['Alice', 'Bob'].map(name => ({ name, passphrase: true })),
    'tokenEntries.entries': [{ time: '', type: 'request', request: { operation: 'read', path: 'a' } }],
    csr: '-----BEGIN CERTIFICATE REQUEST-----\nYQ==\n-----END CERTIFICATE REQUEST-----',
    serialNumber: '39:dd',
    serial_number: '39:dd',
    public_key: 'ssh-ed25519 AAAAC3',
    route: 'POST /auth/token/create',
    'vault.sys.unseal.key': '01'.repeat(33),
    RawBody: new Uint8Array(32),
    'loadConfig.schema': anySchema,
    'loadConfig.from': { path: 'secret/path' },
    'fromEnv.environment': { VAULT_ADDR: 'http://127.0.0.1:8200' },
    'nodesFromSrv.resolve': async () => [{ name: 'vault.invalid', port: 8200, priority: 0, weight: 0 }],
    'serveCertificate.server': { setSecureContext() {} },
    'renderServerConfig.nodeId': 'id',
    'renderServerConfig.auditFiles': ['/var/log/audit.log'],
    'renderServerConfig.nodes': [
      { id: 'id', apiAddress: 'https://vault.invalid:8200', clusterAddress: 'https://vault.invalid:8201' },
    ],
    'recoverSecrets.to': { path: 'other' },
    'cluster.restart.id': 'node1',
    'fake.faults.storage.by': 'delay',
    mount: 'secret',
    ttl: '1h',
    sha256: '0'.repeat(64),
    'copyFolder.to': { mount: 'secret', path: 'other' },
    'moveFolder.to': { mount: 'secret', path: 'other' },
    'certificate.role': 'web',
    'certificate.common_name': 'localhost',
    'rekeyCluster.backup': false,
    'migrateSeal.backup': false,
    'rekeyCluster.onKeys': () => {},
    'bootstrapCluster.onKeys': () => {},
    'backupSchedule.everyMs': 3_600_000,
  };
}

async function costlySamples(
  { name, file }: Export,
  session: Session,
  shares: readonly string[],
): Promise<Samples> {
  if (/^(?:restore|rebuild)/.test(name))
    return {
      SnapshotSource: new Uint8Array(await new Response(await session.vault.raft.snapshot()).arrayBuffer()),
    };
  if (name === 'openSnapshot')
    return { SnapshotSource: await snapshotOf(session.vault), 'openSnapshot.shares': shares };
  if (name === 'recoverSecrets')
    return { SnapshotView: await openSnapshot(await snapshotOf(session.vault), { shares }) };
  const needsPki = name.startsWith('certificate');
  if (needsPki) await mountPki(session.vault, 'pki');
  if (!file.includes('/src/node/')) return {};
  const folder = mkdtempSync(join(tmpdir(), 'conventions-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  if (name === 'followAuditLog') writeFileSync(join(folder, 'file'), '');
  const request = { role: 'web', request: { common_name: 'localhost' } };
  return {
    folder,
    [`${name}.path`]: join(folder, 'file'),
    certificate: needsPki && (await certificate(session, request)),
  };
}
