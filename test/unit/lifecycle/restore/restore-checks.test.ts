import { describe, expect, it } from 'vitest';
import { checkKeyChange } from '../../../../src/lifecycle/restore/key-change.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import type { KeyMark } from '../../../../src/seal/key-generation/key-mark.ts';
import { failure } from '../../../support/failure.ts';
import type { ScriptedCluster } from '../scripted-cluster.ts';
import {
  clusterWith,
  type Records,
  skippingClock,
  smallSnapshot,
  takenAtMs,
} from '../snapshots/small-snapshots.ts';

const plain = await smallSnapshot();

/** Returns the message with which the restore was rejected before the upload, or `uploaded`. */
async function verdictOn(cluster: ScriptedCluster, records: Records, options = {}): Promise<string> {
  const restoring = restoreSnapshot(
    cluster.client({ clock: skippingClock() }),
    await smallSnapshot(records),
    options,
  );
  const verdict = await restoring.then(
    () => 'uploaded',
    (error: Error) => error.message,
  );
  expect(cluster.uploads).toHaveLength(verdict === 'uploaded' ? 1 : 0);
  return verdict;
}

describe('the check of restoreSnapshot for a snapshot whose keyring would make the nodes seal themselves', () => {
  /** A record that is encrypted with the key of this term. */
  const encrypted = (term: number): string => `\0\0\0${String.fromCharCode(term)} ciphertext`;
  /** The keyring has reached `term`, and `leader` was elected at `electedAt`. */
  const keyring = (term: number, leader: string, electedAt: number): Records => ({
    'core/root-key': encrypted(term),
    [`core/leader/${leader}`]: encrypted(electedAt),
  });
  const seals = 'would seal every node';

  it.each([
    ['a second after the snapshot', 2, 1000, seals],
    ['within the second of the snapshot', 2, 999, 'uploaded'],
    ['before the snapshot', 2, -5000, 'uploaded'],
    ['a second before the snapshot', 3, -1000, 'may seal every node'],
    ['after the snapshot', 3, 5000, 'uploaded'],
  ])(
    'given a snapshot at key term 2 and a cluster key installed %s (term %i, offset %i ms), concludes "%s"',
    async (_, term, ms, verdict) => {
      const cluster = clusterWith(new Uint8Array(), 'leader');
      const data = { term, install_time: new Date(takenAtMs + ms).toISOString() };
      cluster.responses.set('sys/key-status', { request_id: '1', data });
      expect(await verdictOn(cluster, keyring(2, 'a', 1))).toContain(verdict);
    },
  );

  it.each([
    [
      "rejects a snapshot if the cluster's key of the same term was created under another leader",
      keyring(2, 'b', 1),
      seals,
    ],
    [
      "rejects a snapshot if the cluster's key was created after a restore",
      { ...keyring(2, 'a', 1), ...keyring(2, 'b', 1) },
      seals,
    ],
    [
      "allows the upload if the cluster's key was created before a restore",
      { ...keyring(2, 'a', 1), ...keyring(2, 'b', 2) },
      'uploaded',
    ],
    [
      'allows the upload if the current leader created both the key and the snapshot',
      keyring(2, 'a', 1),
      'uploaded',
    ],
    [
      'allows the upload if the current leader took over at the key term of the snapshot, and rotated the key later',
      keyring(3, 'b', 2),
      'uploaded',
    ],
    [
      'allows the upload if the core/leader/ storage entry is too short to have a key term',
      { ...keyring(2, 'b', 1), 'core/leader/b': '' },
      'uploaded',
    ],
  ])('reads core/leader/ entries in place of sys/key-status, and %s', async (_, running, verdict) => {
    const cluster = clusterWith(await smallSnapshot(running), 'leader');
    expect(await verdictOn(cluster, keyring(2, 'a', 1))).toContain(verdict);
  });

  it('allows the upload if neither the key status nor a snapshot of the cluster can be read', async () => {
    expect(await verdictOn(clusterWith(new Uint8Array(), 'leader'), keyring(2, 'a', 1))).toBe('uploaded');
  });
});

describe('restoreSnapshot compares the server versions of snapshot and cluster', () => {
  const writtenBy = (product: 'Vault' | 'OpenBao', ...versions: string[]): Records => ({
    [product === 'Vault' ? 'core/master' : 'core/root-key']: '',
    ...Object.fromEntries(versions.map(version => [`core/versions/${version}`, ''])),
  });

  it.each([
    ['Vault 1.21.0', '1.20.0', writtenBy('Vault', '1.21.0')],
    ['Vault 2.0.1', '2.7.2', writtenBy('Vault', '1.21.0', '2.0.1')],
    ['OpenBao 1.99.0', '1.21.0', writtenBy('OpenBao', '1.99.0')],
    ['OpenBao 2.10.0', '2.9.0', writtenBy('OpenBao', '2.9.0', '2.10.0')],
  ])('and rejects a snapshot of %s on %s even with force', async (writer, version, records) => {
    const cluster = clusterWith(plain, 'leader');
    cluster.responses.set('sys/health', { initialized: true, sealed: false, standby: false, version });
    cluster.responses.set('sys/version-history', { request_id: '1', data: {} });
    expect(await verdictOn(cluster, records, { force: true })).toMatch(
      new RegExp(`written by ${writer}, .*set "allowVersionMismatch"$`),
    );
  });

  it('and uploads a snapshot that records no version', async () => {
    const cluster = clusterWith(plain, 'leader');
    cluster.responses.set('sys/health', {
      initialized: true,
      sealed: false,
      standby: false,
      version: '1.21.0',
    });
    expect(await verdictOn(cluster, writtenBy('OpenBao'))).toBe('uploaded');
  });
});

describe('restoreSnapshot rejects a snapshot that would replace the keyring of a namespace not known to be sealed', () => {
  const withKeyring = (keyring: string): Records => ({
    'core/namespaces/4f2a': 'its name',
    'namespaces/4f2a/core/keyring': keyring,
  });

  it.each([
    [
      'if that namespace is at the top level',
      'team/',
      'sys/namespaces/team',
      false,
      /namespace team\/ .*retry the restore$/,
    ],
    [
      'if that namespace is nested',
      'eu/org/team/',
      'eu/org/sys/namespaces/team',
      false,
      /retry the restore$/,
    ],
    ['if its seal status is not a boolean', 'team/', 'sys/namespaces/team', 'false', /set "force"/],
    [
      'if that namespace is not listed',
      undefined,
      'sys/namespaces/undefined',
      true,
      /with the UUID 4f2a .*set "force"/,
    ],
  ])('%s, although another namespace is sealed', async (_, path, route, sealed, message) => {
    const cluster = clusterWith(await smallSnapshot(withKeyring('rotated')), 'leader');
    const key_info = {
      other: { uuid: '1111', path: 'other/' },
      ...(path && { own: { uuid: '4f2a', path } }),
    };
    cluster.responses
      .set('sys/namespaces', { request_id: '1', data: { key_info } })
      .set('sys/namespaces/other/seal-status', { request_id: '2', data: { sealed: true } })
      .set(`${route}/seal-status`, { request_id: '3', data: { sealed } });
    expect(await verdictOn(cluster, withKeyring('first'))).toMatch(message);
    // Only a scan lists the namespaces below others.
    expect(cluster.requests('sys/namespaces')[0]?.path).toContain('scan=true');
  });

  it('if the namespaces cannot be listed', async () => {
    const cluster = clusterWith(await smallSnapshot(withKeyring('rotated')), 'leader');
    expect(await verdictOn(cluster, withKeyring('first'))).toMatch(/with the UUID 4f2a .*set "force"/);
  });
});

describe('checkKeyChange, which compares the unseal keys of snapshot and cluster before a restore without "force",', () => {
  const shamir: KeyMark = { seal: 'shamir', shares: 3, threshold: 2, generation: 'aaaa-0000' };
  const transit: KeyMark = { ...shamir, seal: 'transit', sealKey: 'v2', generation: 'aaaa-bbbb' };
  const unread: KeyMark = { ...shamir, generation: undefined };

  it.each([
    [
      'other unseal shares',
      { ...shamir, generation: 'cccc-0000' },
      /other unseal keys.*needs the seal "shamir" and/,
    ],
    ['another seal', transit, /under another seal.*needs the seal "transit" \(key v2\)/],
  ])('rejects a snapshot with %s', (_, mark, message) => {
    expect(() => checkKeyChange(mark, shamir, false)).toThrow(message);
    expect(() => checkKeyChange(mark, shamir, false)).toThrow("may be another cluster's");
  });

  it.each<[string, KeyMark | undefined, KeyMark | undefined, string]>([
    ['the current ones if a Shamir cluster accepts a snapshot of unknown keys', undefined, shamir, 'same'],
    ['the current ones if a Shamir cluster of unknown keys accepts a snapshot', shamir, unread, 'same'],
    [
      '"unknown" if the key generations differ by a seal migration',
      { ...shamir, generation: 'aaaa-bbbb' },
      shamir,
      'unknown',
    ],
    ['"unknown" if the keys of the cluster cannot be read', shamir, undefined, 'unknown'],
    [
      '"unknown" if a cluster with auto-unseal accepts a snapshot of unknown keys',
      undefined,
      transit,
      'unknown',
    ],
  ])('reports which shares are valid after the restore: %s', (_, mark, previousMark, valid) => {
    expect(checkKeyChange(mark, previousMark, false).valid).toBe(valid);
  });
});

it("restoreSnapshot does not warn about OpenBao's stale standby caches on a Vault cluster", async () => {
  const ofVault = await smallSnapshot({ 'core/master': '' });
  const { nextSteps } = await restoreSnapshot(clusterWith(ofVault, 'leader', 'dead').client(), ofVault);
  expect(nextSteps).toEqual([expect.stringContaining('it keeps the encryption keys')]);
});

it.each([{ planOnly: true }, { force: 'false' }, { expectedSha256: '0'.repeat(64) }])(
  'restoreSnapshot rejects %j instead of restoring',
  async options => {
    const cluster = clusterWith(plain, 'leader');
    const error = await failure(restoreSnapshot(cluster.client(), plain, options as object));
    expect([error.code, cluster.seen]).toEqual(['INVALID_INPUT', []]);
  },
);

it.each([
  [false, 0],
  [true, 1],
])('restoreSnapshot with force: %s sends %i forced uploads', async (force, count) => {
  const cluster = clusterWith(plain, 'leader');
  expect(await verdictOn(cluster, {}, { force })).toBe('uploaded');
  expect(cluster.requests('raft/snapshot-force')).toHaveLength(count);
});
