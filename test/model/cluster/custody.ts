/** Where key shares are kept, and when they are destroyed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KeyStore } from '../../../src/seal/stores/key-store.ts';
import { openAge, readIdentity } from '../../unit/node/keys/age/open-age.ts';
import { type Beginning, type Model, type Scheme, type ShareSet, voidSets, wasReported } from './model.ts';

/** Made by age-keygen for this test. */
const holders = [
  {
    name: 'Alice',
    age: 'age1mzru55gcmkjv7d0827ydx5znc3m8t9zjujfnj9jwu5wcr2gksd5qvah59a',
    identity: 'AGE-SECRET-KEY-1Z0ZRGMND66ASQGEYG4KXFXSHU3826GD3DLGQP4G7N0DLVCY9CKZS5NV3GS',
  },
  {
    name: 'Bob',
    age: 'age1p83c9zr4ngk28cexwxt5t94lecw4cxfvnxejy9q67vkeshgnsqeqy34fsc',
    identity: 'AGE-SECRET-KEY-140WMEDUVPW568VF39PF7NWYSKD5JYMGHY67DXSF5EDL5JA4DRCNS6286NN',
  },
  {
    name: 'Carol',
    age: 'age1nh4r3xxqeh2lh9jljaqdram2refkmlw0pgr7zsd0et94a9tr2ugq38nv9q',
    identity: 'AGE-SECRET-KEY-1NZVHU3XSG4ZPZJCP2VSVREMGK78RG8XA23N9K2DV2FR9XDHZTG7SNQ9D66',
  },
  {
    name: 'Dan',
    age: 'age12s6ywzpqwhfcnmwcsupqwq5rl6xmxqdmsynzy0xze0qr5n07dqqq3x3ahu',
    identity: 'AGE-SECRET-KEY-1PGDJ33PJT7PJUK3DFS0P7XZ35GA7YTK5UR88L7P7UXTULQQP2EMQRFAQT7',
  },
];

type Place = Pick<ShareSet, 'path' | 'scheme'>;

export async function keyStoreAt({ product, birth }: Beginning, { path, scheme }: Place): Promise<KeyStore> {
  if (birth.custody === 'key file') return await product.keyFile(path);
  const people = holders.slice(0, scheme.shares).map(({ name, age }) => ({ name, age }));
  return product.holderFiles(path, people, { threshold: scheme.threshold, rootTokenTo: 'nobody' });
}

/** Reads the key file, or lets each holder open their envelope. */
export function readSet({ birth }: Beginning, { path, scheme }: Place): ShareSet {
  const shares = birth.custody === 'key file' ? inKeyFile(path) : inEnvelopes(path);
  return { path, scheme, shares, generations: new Set(), destroyed: false };
}

function inKeyFile(path: string): string[] {
  const { recovery_keys, keys } = JSON.parse(readFileSync(path, 'utf8'));
  return recovery_keys?.length > 0 ? recovery_keys : keys;
}

function inEnvelopes(path: string): string[] {
  const list = JSON.parse(readFileSync(join(path, 'holders.json'), 'utf8'));
  return holders.slice(0, list.holders.length).map(({ name, identity }) =>
    openAge(readFileSync(join(path, `key-share-${name}.age`)), readIdentity(identity, name))
      .toString()
      .trim(),
  );
}

export const firstScheme: Scheme = { shares: 3, threshold: 2 };

/** Makes another set the valid one. The old one is destroyed unless a report, or a holder's letter, says to keep it. */
export function replaceValid(model: Model, next: ShareSet): void {
  const { valid: old, stopped, site, messages } = model;
  if (next === old) return;
  model.valid = next;
  if (stopped && messages.some(line => line.includes(site.address(stopped)) && /missed.*shares/.test(line)))
    model.neededByStopped = [...model.neededByStopped, old];
  old.destroyed =
    model.birth.custody === 'key file'
      ? !wasReported(model, /keep the .*shares.*backup/i)
      : !readFileSync(join(old.path, 'key-share-Alice.txt'), 'utf8').includes('backup');
}

export function noteGeneration(
  set: ShareSet,
  mark: { readonly generation?: string | undefined } | undefined,
): void {
  if (mark?.generation) set.generations.add(mark.generation);
}

/** Destroys the obsolete sets that no manifest names. A key generation that no report has named may belong to any set. */
export function destroyUnneeded(model: Model): void {
  const needed = model.backups.map(({ generation = '' }) =>
    model.sets.find(set => set.generations.has(generation)),
  );
  if (needed.includes(undefined)) return;
  for (const set of voidSets(model)) {
    if (set.destroyed || needed.includes(set) || model.neededByStopped.includes(set)) continue;
    set.destroyed = true;
    model.met('old shares destroyed');
  }
}
