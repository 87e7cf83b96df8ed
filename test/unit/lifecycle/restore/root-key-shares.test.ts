/** `old-key-shares.contract.ts` has the restores. These guards depend on the product, so they are tested here for both. */
import { expect, it } from 'vitest';
import { restoreSnapshot } from '../../../../src/lifecycle/index.ts';
import { hasRootKeyShares } from '../../../../src/seal/key-generation/root-key-shares.ts';
import { combine, formatShare, parseShare, split } from '../../../../src/shamir/index.ts';
import { failure } from '../../../support/failure.ts';
import { interceptedCluster, withFields } from '../../seal/intercepted-cluster.ts';
import { editSnapshot } from '../snapshot-reader/edit-snapshot.ts';
import { snapshotOf } from '../snapshot-reader/random-tree.ts';

const storedRootKey = 'core/hsm/barrier-unseal-keys';
const config = (type: string, stored_shares: number): Uint8Array =>
  Buffer.from(JSON.stringify({ type, secret_shares: 3, secret_threshold: 2, stored_shares }));

async function oldSnapshot(): Promise<Uint8Array> {
  const { direct, keys } = interceptedCluster({ flavor: 'vault-2.0', nodes: 1 });
  const editor = await editSnapshot(
    await snapshotOf(direct),
    combine(keys.map(parseShare), { threshold: 3 }),
  );
  for (const name of [storedRootKey, 'core/shamir-kek']) editor.records.delete(name);
  editor.records.set('core/seal-config', config('shamir', 0));
  return await editor.pack(editor.rootKey);
}

it('restoreSnapshot on Vault uploads nothing if the shares are not those of the root key', async () => {
  const { vault, sent } = interceptedCluster({ flavor: 'vault-2.0' });
  const shares = split(new Uint8Array(32), { shares: 3, threshold: 2 }).map(one => formatShare(one, 'hex'));
  const options = { force: true, shares, restart: () => expect.unreachable() };
  expect((await failure(restoreSnapshot(vault, await oldSnapshot(), options))).code).toBe('SHARES_REJECTED');
  expect(sent(/^(?:PUT|POST) .*snapshot/)).toEqual([]);
});

it('restoreSnapshot refuses shares of the root key on an OpenBao that hides its version', async () => {
  const { vault, intercept } = interceptedCluster();
  intercept(/sys\/(?:health|seal-status)/, withFields({ version: '' }));
  const { message } = await failure(restoreSnapshot(vault, await oldSnapshot(), { force: true }));
  expect(message).toContain('from before Vault 1.3');
});

it.each([
  ['shamir', 0, false, true],
  ['shamir', 0, true, false],
  ['shamir', 1, false, false],
  ['transit', 0, false, false],
])(
  'the seal %s with %i stored shares (stored root key: %s) has shares of the root key: %s',
  (type, stored, hasRecord, expected) => {
    const records = new Map([['core/seal-config', config(type, stored)]]);
    if (hasRecord) records.set(storedRootKey, new Uint8Array(80));
    expect(hasRootKeyShares(records)).toBe(expected);
  },
);
