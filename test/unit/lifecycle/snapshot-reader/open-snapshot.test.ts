import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { recoverSecrets } from '../../../../src/lifecycle/secret-recovery/recover-secrets.ts';
import { openSnapshot } from '../../../../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { unsealKeyOf } from '../../../../src/lifecycle/snapshots/unseal-key.ts';
import { split } from '../../../../src/shamir/index.ts';
import { kmsKey } from '../../../../src/testing/cluster/kms.ts';
import { openBytes } from '../../../../src/testing/storage/seal-bytes.ts';
import { failure } from '../../../support/failure.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { patiently } from '../../node/loopback.ts';
import { archiveOf, filesOf, fixtures, inPieces } from '../../raft/archive/archives.ts';
import { editSnapshot, type SnapshotEditor } from './edit-snapshot.ts';
import { fakeWithSecrets } from './fake-with-secrets.ts';
import { snapshotOf } from './random-tree.ts';

const { fake, vault, file, shares } = await fakeWithSecrets();
const otherShares = (await fakeWithSecrets(2)).shares;

async function edited(
  change: (editor: SnapshotEditor) => unknown,
  sealedWith?: Uint8Array,
): Promise<Uint8Array> {
  const editor = await editSnapshot(file, unsealKeyOf(shares));
  change(editor);
  return await editor.pack(sealedWith);
}

const damage = (pattern: RegExp) => (editor: SnapshotEditor) =>
  editor.records.get(editor.nameLike(pattern))?.fill(0, 20, 28);
const replace = (pattern: RegExp, plain: string) => (editor: SnapshotEditor) =>
  editor.write(editor.nameLike(pattern), plain);
const remove = (pattern: RegExp) => (editor: SnapshotEditor) =>
  editor.records.delete(editor.nameLike(pattern));

async function errorOf(work: Promise<unknown>): Promise<string> {
  const error = await failure(work);
  for (const secret of ['hunter', ...shares]) expect(inspect(error, { depth: 9 })).not.toContain(secret);
  return `${error.code} ${error.message}`;
}

it.each(fixtures)('openSnapshot decrypts every record of a real snapshot of $flavor', async one => {
  const shares = split(one.unsealKey, { shares: one.shares, threshold: one.threshold }).map(share =>
    Buffer.from(share).toString('hex'),
  );
  const backup = await openSnapshot(one.bytes, { shares });
  expect(await backup.prove()).toMatchObject({ ok: true, shut: [] });
  expect(await backup.mounts()).toHaveProperty(['sys/', 'type'], 'system');
  expect(backup.takenAt).toEqual(new Date(one.takenAt));
});

describe('the key shares of openSnapshot', () => {
  it('cause INVALID_INPUT if they are too few, and SHARES_REJECTED if they are of another key generation', async () => {
    expect(await errorOf(openSnapshot(file, { shares: shares.slice(2) }))).toMatch(
      /^INVALID_INPUT shares: too few: 1 given.*2 of 3/,
    );
    expect(await errorOf(openSnapshot(file, { shares: otherShares }))).toMatch(
      /^SHARES_REJECTED .*another generation or cluster; /,
    );
  });

  it('cause SHARES_REJECTED if a key store yields one share for a 2-of-3 snapshot, or several for a 1-of-1 snapshot', async () => {
    const single = createFakeCluster({ nodes: 1, seed: 4 });
    const { keys, rootToken: token } = single.initAndUnseal({ shares: 1, threshold: 1 });
    const address = single.nodes[0]?.url ?? '';
    const ofSingle = await snapshotOf(new VaultClient({ address, transport: single.transport, token }));
    async function* stored(all: readonly string[]) {
      yield* all;
    }
    expect(await errorOf(openSnapshot(file, { shares: stored(keys) }))).toMatch(/^SHARES_REJECTED .*2 of 3/);
    expect(await errorOf(openSnapshot(file, { shares: keys }))).toMatch(/^SHARES_REJECTED .*2 of 3/);
    expect(await errorOf(openSnapshot(ofSingle, { shares: stored(shares) }))).toMatch(
      /^SHARES_REJECTED .*1 of 1/,
    );
    expect(await errorOf(openSnapshot(file, { shares: stored([]) }))).toMatch(/too few: 0 given/);
  });

  it('are requested only after the file is verified and only as needed, and a wrong share is named', async () => {
    let requested = 0;
    async function* holders() {
      for (const share of [...otherShares.slice(2), ...shares])
        yield { holder: `holder ${++requested}`, share };
    }
    expect(await errorOf(openSnapshot(file.subarray(0, -1), { shares: holders() }))).toMatch(
      /^SNAPSHOT_INVALID/,
    );
    expect(requested).toBe(0);
    const backup = await openSnapshot(file, { shares: holders() });
    expect(requested).toBe(3);
    expect((await backup.prove()).nextSteps).toEqual([expect.stringMatching(/^holder 1 is not a share/)]);
  });

  it('do not open a snapshot with auto-unseal, which needs the KMS key or a decrypt function as "seal"', async () => {
    const cluster = createFakeCluster({ nodes: 1, seal: { type: 'awskms' }, seed: 3 });
    const { keys, rootToken: token } = cluster.initAndUnseal();
    const sealed = await snapshotOf(
      new VaultClient({ address: cluster.nodes[0]?.url ?? '', transport: cluster.transport, token }),
    );
    const key = kmsKey({ type: 'awskms' }) as Buffer;
    const withKey = (key: Uint8Array | string, shares?: readonly string[]) =>
      openSnapshot(sealed, { seal: { type: 'static', key }, shares });
    for (const form of [key, key.toString('hex'), Buffer.from(`\ufeff${key.toString('base64')}\r\n`)])
      expect((await withKey(form, keys)).mark.seal).toBe('awskms');
    const backup = await openSnapshot(sealed, {
      seal: ({ ciphertext }) => openBytes(key, ciphertext) as Uint8Array,
    });
    expect((await backup.prove()).ok).toBe(true);
    expect(await errorOf(openSnapshot(sealed, { shares: keys }))).toMatch(
      /seal: is missing.*"awskms" \(key v1\)/,
    );
    expect(await errorOf(withKey(new Uint8Array(32)))).toMatch(/seal: has another key/);
    expect(await errorOf(openSnapshot(sealed, { seal: () => key }))).toMatch(
      /^INVALID_INPUT seal: did not return the plaintext/,
    );
    expect(await errorOf(withKey('file://hunter'))).toMatch(/seal.key: must be the key itself/);
    expect(await errorOf(withKey(Buffer.from(key.toString('hex'), 'utf16le')))).toMatch(
      /seal.key: .* as UTF-8/,
    );
    expect(await errorOf(withKey(key, shares))).toMatch(/^SHARES_REJECTED .*recovery shares/);
  });
});

describe('openSnapshot', () => {
  it('rejects a snapshot whose records and checksums were changed without the key', async () => {
    const forged = await edited(remove(/app\/db$/), new Uint8Array(32));
    expect(await errorOf(openSnapshot(forged, { shares }))).toMatch(
      /^SNAPSHOT_INVALID .*does not decrypt it/,
    );
    const withOldSeal = archiveOf([...filesOf(forged).slice(0, 3), ...filesOf(file).slice(3)]);
    expect(await errorOf(openSnapshot(withOldSeal, { shares }))).toMatch(
      /^SNAPSHOT_INVALID .*contains different checksums/,
    );
  });

  it('rejects a file that has an unexpected SHA-256, or changes after verification', async () => {
    expect(await errorOf(openSnapshot(file, { shares, expectedSha256: '0'.repeat(64) }))).toMatch(
      /another SHA-256/,
    );
    for (const later of [
      await edited(replace(/app\/db$/, '{"word":"hunter3"}')),
      file.subarray(0, 2000),
      new Uint8Array(50),
    ]) {
      const files = [file, later];
      const backup = await openSnapshot(
        async function* () {
          yield* files.splice(0, 1);
        },
        { shares },
      );
      expect(await errorOf(backup.secrets('one').get('app/db'))).toMatch(/^SNAPSHOT_INVALID .*has changed/);
    }
  });

  it('exposes only KV secrets and policies, and inspecting the returned object reveals no key', async () => {
    const backup = await openSnapshot(file, { shares });
    for (const mount of ['sys', 'cubbyhole', 'identity', 'auth/token', ''])
      expect(await errorOf(backup.secrets(mount).list())).toMatch(/not KV|no secrets engine/);
    for (const work of [backup.secrets('one').list, backup.policies.read])
      expect(await errorOf(work('../token'))).toMatch(/^INVALID_INPUT/);
    expect(inspect(backup, { depth: 9, showHidden: true })).not.toMatch(/CryptoKey|Uint8Array/);
    expect(JSON.stringify([await backup.prove(), await backup.mounts()])).not.toContain(fake.keys.root);
  });

  it('zeroes every buffer that held a key, and imports keys as non-extractable', async () => {
    const [imports, decrypts] = [vi.spyOn(crypto.subtle, 'importKey'), vi.spyOn(crypto.subtle, 'decrypt')];
    onTestFinished(() => void vi.restoreAllMocks());
    await (await openSnapshot(file, { shares })).secrets('secret').get('app/db');
    expect(imports.mock.calls.length).toBeGreaterThan(6);
    for (const [, bytes, , extractable] of imports.mock.calls)
      expect([bytes, extractable]).toEqual([new Uint8Array(32), false]);
    const plain = decrypts.mock.settledResults.map(({ value }) => `${Buffer.from(value)}`).join();
    expect(plain).toContain('hunter2');
    expect(plain).not.toMatch(/"[A-Za-z0-9+/]{43}="/);
  });

  it('rejects reads after close() or an abort', async () => {
    const stop = new AbortController();
    const [one, other] = [
      await openSnapshot(file, { shares }),
      await openSnapshot(file, { shares, signal: stop.signal }),
    ];
    const running = one.secrets('secret').get('app/db');
    one.close();
    stop.abort();
    expect(await errorOf(running)).toMatch(/^ABORTED/);
    expect(await errorOf(one.mounts())).toMatch(/is closed/);
    expect(await errorOf(other.mounts())).toMatch(/^ABORTED/);
  });
});

describe('a damaged or malformed record in a snapshot', () => {
  const [damaged, unknown] = [
    /^SNAPSHOT_INVALID .*damaged record/,
    /^UNSUPPORTED_BY_SERVER .*unknown layout/,
  ];
  it.each([
    ['a damaged keyring', damage(/^core\/keyring/), damaged],
    ['damaged data', damage(/^logical.*versions/), damaged],
    ['missing data', remove(/^logical.*versions/), damaged],
    ['a missing seal', remove(/seal-config/), unknown],
    ['malformed metadata', replace(/metadata\//, 'hunter2'), unknown],
    ['data that is not JSON', replace(/^logical.*versions/, '\n\x07hunter2'), unknown],
    [
      'an unknown naming scheme',
      replace(/policy\/metadata/, `{"keys":{"1":{"key":"${'A'.repeat(43)}="}}}`),
      unknown,
    ],
    [
      'an unfinished upgrade',
      (editor: SnapshotEditor) => {
        replace(/upgrading/, '')(editor);
        editor.write(editor.nameLike(/upgrading/).replace(/[^/]+\/upgrading/, 'old'), '{}');
      },
      unknown,
    ],
  ])('is never mistaken for a missing secret: %s', async (_, change, expected) => {
    const readAll = async () => {
      const backup = await openSnapshot(await edited(change), { shares });
      for (const path of ['app/db', 'app/mail']) await backup.secrets('secret').get(path);
    };
    expect(await errorOf(readAll())).toMatch(expected);
  });

  it('is listed as unreadable, with the reason, by the integrity check prove()', async () => {
    const changed = await edited(editor => {
      damage(/sys\/policy\/default/)(editor);
      editor.records.set('core/new', Buffer.from('{}'));
    });
    expect(await (await openSnapshot(changed, { shares })).prove()).toMatchObject({
      ok: false,
      shut: [
        { name: 'core/new', reason: 'unknown-layout' },
        { name: 'sys/policy/default', reason: 'damaged' },
      ],
    });
  });

  it('does not stop recoverSecrets from recovering a disabled secrets engine if the record is unrelated to that engine', async () => {
    const backup = await openSnapshot(await edited(damage(/^core\/auth\//)), { shares });
    const { vault } = await fakeWithSecrets();
    await vault.sys.mounts.disable('one');
    expect((await recoverSecrets(vault, backup, { mount: 'one', path: '' })).secrets).toHaveLength(2);
  });

  it.each(['versions', 'metadata'])(
    'fails the recovery of only the affected secret if the record is in the KV v2 storage folder %s/',
    async folder => {
      const backup = await openSnapshot(await edited(damage(new RegExp(`^logical.*/${folder}/`))), {
        shares,
      });
      const error = await failure(
        recoverSecrets(vault, backup, {
          mount: 'secret',
          path: 'app/',
          to: { path: folder },
          concurrency: 1,
        }),
      );
      expect(error).toMatchObject({ code: 'NOT_CONVERGED', left: [{ error: { code: 'SNAPSHOT_INVALID' } }] });
      expect(await vault.kv('secret').list(folder)).toHaveLength(1);
    },
  );
});

it('openSnapshot rejects an old-format snapshot of the fake server, but reads its data after a restore and a new snapshot', async () => {
  const earlier = readFileSync(new URL('../../testing/cluster/earlier-fake.snap', import.meta.url));
  const cluster = createFakeCluster({ seed: 1 });
  const { keys: shares, rootToken: token } = cluster.initAndUnseal({ shares: 1, threshold: 1 });
  expect(await errorOf(openSnapshot(earlier, { shares }))).toMatch(/unknown layout/);
  const vault = new VaultClient({
    address: cluster.nodes[0]?.url ?? '',
    transport: cluster.transport,
    token,
  });
  await vault.send({ route: 'POST /sys/storage/raft/snapshot', rawBody: earlier });
  cluster.clock.advance(30_000);
  const backup = await openSnapshot(await snapshotOf(vault), { shares });
  expect((await backup.secrets('kv').get('a')).data).toEqual({ word: 'earlier' });
});

it('openSnapshot accepts checksums sealed with an earlier unseal key if the snapshot stores that key in core/shamir-kek', async () => {
  for (const { bytes, unsealKey } of fixtures)
    expect((await editSnapshot(bytes, unsealKey)).read('core/shamir-kek')).toEqual(Buffer.from(unsealKey));
  const earlier = new Uint8Array(32).fill(7);
  const backup = await openSnapshot(
    await edited(editor => editor.write('core/shamir-kek', earlier), earlier),
    { shares },
  );
  expect(await backup.secrets('one').list('app', { after: 'db', limit: 1 })).toEqual(['mail']);
});

it('openSnapshot requires expectedSha256 if core/shamir-kek is encrypted with a rotated-out key, since it could be forged', async () => {
  const { vault, shares } = await fakeWithSecrets();
  await vault.write('sys/rotate', {});
  const editor = await editSnapshot(await snapshotOf(vault), unsealKeyOf(shares));
  const own = new Uint8Array(32).fill(7);
  editor.write('core/shamir-kek', own);
  replace(/app\/db$/, '{"word":"forged"}')(editor);
  const forged = await editor.pack(own);
  expect(await errorOf(openSnapshot(forged, { shares }))).toMatch(/^SNAPSHOT_INVALID .*could have forged/);
  const expectedSha256 = createHash('sha256').update(forged).digest('hex');
  expect((await openSnapshot(forged, { shares, expectedSha256 })).sha256).toBe(expectedSha256);
});

it('openSnapshot reopens the source of a large snapshot once to read a secret, and closes it every time', async () => {
  const { vault, shares } = await fakeWithSecrets();
  const dataOf = (at: number) => ({ text: `${at}`.repeat(90_000) });
  for (let at = 0; at < 9; at++) await vault.kv('secret').write(`large/${at}`, dataOf(at));
  const large = await snapshotOf(vault);
  const counts = { opened: 0, closed: 0 };
  async function* source() {
    counts.opened++;
    try {
      yield* inPieces(large, 50_001);
    } finally {
      counts.closed++;
    }
  }
  const secrets = (await openSnapshot(source, { shares })).secrets('secret');
  await secrets.get('large/4');
  expect(counts).toEqual({ opened: 2, closed: 2 });
  const all = await Promise.all((await secrets.list('large')).map(name => secrets.get(`large/${name}`)));
  expect(all.map(({ data }) => data)).toEqual(Array.from({ length: 9 }, (_, at) => dataOf(at)));
  await expect.poll(() => counts.closed, patiently).toBe(counts.opened);
});
