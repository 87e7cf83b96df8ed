import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import * as node from '../../../src/node/index.ts';
import { lintPolicy } from '../../../src/policy/index.ts';
import { checkShare } from '../../../src/seal/shares/check-share.ts';
import { failure } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { MemoryStore } from '../lifecycle/memory-store.ts';
import { shown } from './shown.ts';

const start = process.cwd();
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'misplaced-'));
  process.chdir(folder);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  process.chdir(start);
  rmSync(folder, { recursive: true });
});

const thrownBy = (call: () => unknown) => failure((async () => await call())());
const holderFiles = (path: string, name = 'Bob') =>
  node.holderFiles(
    path,
    [
      { name: 'Alice', passphrase: true },
      { name, passphrase: true },
    ],
    { threshold: 2, rootTokenTo: 'nobody' },
  );

const name = 'x.snap' as never;
const { signal } = new AbortController();
const scheme = { secret_shares: 3, secret_threshold: 2 };

it.each<[string, (vault: VaultClient) => unknown, RegExp]>([
  ['saveSnapshot with a file name', vault => lifecycle.saveSnapshot(vault, name), /^sink: .*fileSink/],
  ['saveSnapshot with file names', vault => lifecycle.saveSnapshot(vault, [name, name]), /^sink: .*fileSink/],
  ['streamSink with a Node.js stream', () => lifecycle.streamSink(new PassThrough() as never), /toWeb/],
  [
    'streamSink that opens a Node.js stream',
    () => lifecycle.streamSink(() => new PassThrough() as never).open(),
    /toWeb/,
  ],
  [
    'restoreSnapshot with a file name',
    vault => lifecycle.restoreSnapshot(vault, name),
    /^source: .*fileSource/,
  ],
  [
    'restoreSnapshot with a file name for shares',
    vault => lifecycle.restoreSnapshot(vault, new Uint8Array(), { shares: name }),
    /^shares: .*shareFiles/,
  ],
  ['takeBackup with a path', vault => lifecycle.takeBackup(vault, name), /^store: .*backupFolder/],
  ['listBackups with a path', () => lifecycle.listBackups(name), /^store: .*backupFolder/],
  ['findGoodBackup with a path', () => lifecycle.findGoodBackup(name), /^store: .*backupFolder/],
  ['pruneBackups with a path', () => lifecycle.pruneBackups(name, { last: 1 }), /^store: .*backupFolder/],
  ['verifyBackup with a path', () => lifecycle.verifyBackup(name, name), /^store: .*backupFolder/],
  [
    'verifyBackup with a name',
    () => lifecycle.verifyBackup(new MemoryStore(), name),
    /^manifest: .*listBackups/,
  ],
  ['storedShares with a path', () => lifecycle.storedShares(name).next(), /^store: .*keyFile/],
  [
    'storedShares with a promise',
    () => lifecycle.storedShares(Promise.resolve() as never).next(),
    /await it/,
  ],
  ['keyStores with a path', () => lifecycle.keyStores([name]), /^stores\[0\]: .*keyFile/],
  ['keyStores without an array', () => lifecycle.keyStores(name), /^stores: .*array/],
  [
    'rekeyCluster with a path',
    vault => lifecycle.rekeyCluster(vault, { backup: false, ...scheme, shares: [], keyStore: name }),
    /^keyStore: .*keyFile/,
  ],
  [
    'bootstrapCluster with a path',
    vault => lifecycle.bootstrapCluster([{ id: 'a', vault }], { init: scheme, keyStore: name }),
    /^keyStore: .*keyFile/,
  ],
  ['shareFiles without an array', () => node.shareFiles('alice.txt').next(), /^paths: .*array/],
  ['read with options for fields', vault => vault.read('a/b', { signal }), /^signal: .*third argument/],
  ['list with options for fields', vault => vault.list('a/b', { signal }), /^signal: .*third argument/],
  ['delete with options for fields', vault => vault.delete('a/b', { signal }), /^signal: .*third argument/],
])('%s says what to pass, and sends nothing', async (_, call, message) => {
  const fake = createFakeVault();
  const transport = vi.fn(fake.transport);
  const error = await thrownBy(() => call(new VaultClient({ address: fake.url, transport })));
  expect(error).toMatchObject({ code: 'INVALID_INPUT', message: expect.stringMatching(message) });
  expect(transport).not.toHaveBeenCalled();
});

it.each([
  ['hides a share in hex', 'a1'.repeat(33), false],
  ['hides a share in base64', 'Qm9i/Kx7'.repeat(6).slice(0, 44), false],
  ['hides a share that begins with a slash', `/${'Qm9i+Kx7'.repeat(6).slice(0, 42)}=`, false],
  ['hides a share with few capitals', 'Qm9i+kx7'.repeat(6).slice(0, 44), false],
  ['shows a path of the same length', 'nowhere/'.repeat(6).slice(0, 44), true],
  ['shows a checksum', 'a1'.repeat(32), true],
])('the error of a read %s', async (_, path, isShown) => {
  const fake = createFakeVault({ rootToken: 'root' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
  for (const read of [() => vault.read(path), () => vault.kv(path).get('a')])
    expect(shown(await failure(read())).includes(path.slice(1))).toBe(isShown);
});

it('read sends a field that is only named signal', async () => {
  const fake = createFakeVault();
  const transport = vi.fn(fake.transport);
  await new VaultClient({ address: fake.url, transport }).read('sys/seal-status', { signal: 'HUP' });
  expect(transport.mock.lastCall?.[0].path).toContain('?signal=HUP');
});

it('pruneBackups uses the system time by default, so a future backup does not displace a current one', async () => {
  const fake = createFakeVault({ rootToken: 'root', storage: 'raft' });
  const options = { address: fake.url, transport: fake.transport, token: 'root' };
  const store = new MemoryStore();
  const names: string[] = [];
  for (const days of [-2, -1, 5]) {
    const clock = { ...new VaultClient(options).clock, nowMs: () => Date.now() + days * 86_400_000 };
    names.push((await lifecycle.takeBackup(new VaultClient({ ...options, clock }), store)).snapshot);
  }
  const removed = await lifecycle.pruneBackups(store, { last: 1 });
  expect(names.map(one => removed.includes(one))).toEqual([true, false, false]);
});

const canary = 'c0ffee42';
const hex = canary.padEnd(66, '5a');
const base64 = canary.padEnd(44, 'Zq7R');
const keys = {
  'share in hex': hex,
  'share in base64': base64,
  'share with a slash': `${base64.slice(0, 40)}/a+b`,
  'share with its line break': `${base64}\n`,
  token: `hvs.${canary.padEnd(24, 'Zq7R')}`,
  'token of a namespace': `s.${canary.padEnd(24, 'Zq7R')}.abcde`,
  'token after a label': `root_token:hvs.${canary.padEnd(24, 'Zq7R')}`,
  JWT: `eyJhbGciOiJub25lIn0.eyJ${canary}.c2ln`,
  'PEM key': `-----BEGIN PRIVATE KEY-----\n${canary.repeat(40)}\n-----END PRIVATE KEY-----\n`,
  'age identity': `AGE-SECRET-KEY-1${canary.toUpperCase().padEnd(58, 'Q')}`,
  'keys.json': JSON.stringify({ keys: [hex, hex, hex], keys_base64: [base64, base64, base64] }),
};
const secretId = `${canary}-1111-2222-3333-444444444444`;
const withSecretId = { ...keys, 'secret ID': secretId };
const address = 'https://vault.invalid';

it.each<[string, (text: string) => unknown, Record<string, string>]>([
  ['keyFile', async text => lifecycle.storedShares(await node.keyFile(text)).next(), withSecretId],
  ['holderFiles', text => holderFiles(text), keys],
  ['the name of a holder', text => holderFiles('holders', text), keys],
  ['the holder of a share', holder => checkShare({ holder, share: 'Alice' }, [], 2), keys],
  ['backupFolder', text => node.backupFolder(text).list(), keys],
  ['the name of a backup', text => node.backupFolder('.').delete(`${text} `), keys],
  ['backupBucket', bucket => node.backupBucket({ bucket, environment: {} }), keys],
  ['fileSink', text => node.fileSink(text), keys],
  ['fileSource', text => node.fileSource(text)()[Symbol.asyncIterator]().next(), withSecretId],
  ['fallbackFile', text => node.fallbackFile(text)(), withSecretId],
  ['shareFiles', text => node.shareFiles([text]).next(), withSecretId],
  ['parseClusterKeys', text => lifecycle.parseClusterKeys('keys.json', text), withSecretId],
  ['nodesFromSrv', text => node.nodesFromSrv(text, { resolve: async () => [] }), keys],
  [
    'kubernetesKeyStore',
    text => node.kubernetesKeyStore(text, { address, namespace: 'a', token: 'a' }),
    keys,
  ],
  [
    'serviceAccountFolder',
    serviceAccountFolder => {
      vi.stubEnv('KUBERNETES_SERVICE_HOST', 'kubernetes.invalid');
      vi.stubEnv('KUBERNETES_SERVICE_PORT', '443');
      node.kubernetesKeyStore('keys', { serviceAccountFolder });
    },
    withSecretId,
  ],
  ['lintPolicy', text => lintPolicy(text), keys],
  ['address', text => new VaultClient({ address: text }), withSecretId],
  ...['ADDR', 'CACERT', 'CAPATH', 'CLIENT_KEY', 'CLIENT_TIMEOUT', 'HEADERS'].map(
    (variable): [string, (text: string) => unknown, Record<string, string>] => [
      `VAULT_${variable}`,
      text => node.fromEnv({ VAULT_ADDR: address, [`VAULT_${variable}`]: text }),
      withSecretId,
    ],
  ),
])('%s rejects a misplaced key or credential without printing it', async (_, call, texts) => {
  for (const [kind, text] of Object.entries(texts)) {
    const error = await thrownBy(() => call(text));
    expect(error.code, kind).toBe('INVALID_INPUT');
    expect(shown(error).toLowerCase(), kind).not.toContain(canary);
  }
  expect(readdirSync('.')).toEqual([]);
});

it.each([
  ['a word', 'keys'],
  ['a cluster ID', secretId],
  ['a checksum', 'ab'.repeat(32)],
  ['a path as long as a share', 'platform/vault/production/euWest1/unsealKeys'],
  ['a host name that begins like a token', 's.production-eu-west-1-cluster.example'],
  ['such a path in capitalized words', 'Backups/Vault/Production/EuWest1/DailyBackup'],
  ['a name that begins like a token of Vault', 'hvs.production-vault-snapshots'],
  ['an explicit path', `./${base64}`],
])('a new folder can be named by %s', (_, path) => {
  expect(holderFiles(path).name).toBe(join(process.cwd(), path));
});

it('keyFile opens an existing file whose name looks like a share', async () => {
  writeFileSync(base64, JSON.stringify({ keys: [hex] }));
  expect(await (await node.keyFile(base64)).load()).toMatchObject({ keys: [hex] });
});
