// VAULT_LIFECYCLE_FUZZ=10 runs ten times as many cases.
import { inspect } from 'node:util';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isVaultError } from '../../../../src/core/errors.ts';
import { decryptKeyring } from '../../../../src/lifecycle/snapshot-reader/keyring.ts';
import { parseConfig, parseMetadata } from '../../../../src/lifecycle/snapshot-reader/kv2-metadata.ts';
import { parseMounts } from '../../../../src/lifecycle/snapshot-reader/mounts.ts';
import { openSnapshot } from '../../../../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { readBlob } from '../../../../src/lifecycle/snapshot-reader/seals.ts';
import { parseData } from '../../../../src/lifecycle/snapshot-reader/stored-kv.ts';
import { unsealKeyOf } from '../../../../src/lifecycle/snapshots/unseal-key.ts';
import { sealRecord } from '../../../../src/testing/storage/seal-bytes.ts';
import { editSnapshot } from './edit-snapshot.ts';
import { fakeWithSecrets } from './fake-with-secrets.ts';
import { snapshotOf } from './random-tree.ts';

const factor = Number(process.env['VAULT_LIFECYCLE_FUZZ'] ?? 1);
const { vault, shares } = await fakeWithSecrets();
await vault
  .kv('secret')
  .writeMetadata('app/db', { delete_version_after: '1h', custom_metadata: { a: 'hunter2' } });
await vault.kv('secret').writeConfig({ max_versions: 3, delete_version_after: '-1s' });
await vault.write('sys/namespaces/team', {});
const editor = await editSnapshot(await snapshotOf(vault), unsealKeyOf(shares));
const plainOf = (pattern: RegExp): Buffer => editor.read(editor.nameLike(pattern));
const packed = (bytes: Uint8Array | string): Uint8Array => new Uint8Array([0x47, ...gzipSync(bytes)]);

/** Mutations of valid bytes: some are replaced, they are truncated, or a JSON value is swapped for another. */
function near(valid: Uint8Array): fc.Arbitrary<Uint8Array> {
  const text = Buffer.from(valid).toString('latin1');
  const values = [...text.matchAll(/(?<=":)(?:"[^"]*"|\w+|\[[^\]]*\]|\{[^{}]*\})/g)];
  const splice = (at: number, length: number, put: Uint8Array) =>
    new Uint8Array(Buffer.concat([valid.subarray(0, at), put, valid.subarray(at + length)]));
  const place = fc.nat(valid.length);
  return fc.oneof(
    fc.tuple(place, fc.uint8Array({ maxLength: 3 })).map(([at, put]) => splice(at, put.length, put)),
    fc.tuple(place, place, fc.uint8Array()).map(edit => splice(...edit)),
    fc
      .tuple(fc.nat(values.length), fc.json({ maxDepth: 2 }))
      .map(([at, json]) =>
        splice(values[at]?.index ?? 0, values[at]?.[0].length ?? valid.length, Buffer.from(json)),
      ),
  );
}

/** Returns `read`, or the code of an error of this package that quotes no value. */
async function outcomeOf(work: () => unknown): Promise<string> {
  try {
    await work();
    return 'read';
  } catch (error) {
    if (!isVaultError(error) || inspect([error.message, error.cause]).includes('hunter')) throw error;
    return error.code;
  }
}

const table = Buffer.from(`{"entries":[${plainOf(/^core\/mounts\//)}]}`);
const key = () => new Uint8Array(32);
it.each<[string, Uint8Array, (record: string, bytes: Uint8Array) => unknown]>([
  ['KV v2 metadata', plainOf(/metadata\//), parseMetadata],
  ['KV v2 settings', plainOf(/^logical.*config$/), parseConfig],
  ['a mount entry', plainOf(/^core\/mounts\//), parseMounts],
  ['a mount table', table, parseMounts],
  ['a compressed mount table', packed(table), parseMounts],
  ['a seal blob', editor.records.get('core/hsm/barrier-unseal-keys') as Uint8Array, readBlob],
  [
    'secret data',
    Buffer.from('{"a":"hunter2","b":12345678901234567890}'),
    (record, bytes) => parseData(record, `${Buffer.from(bytes)}`, bytes.length % 2 === 0),
  ],
  [
    'a keyring',
    Buffer.from(`{"Keys":[{"Term":1,"Value":"${'A'.repeat(43)}="}]}`),
    (record, bytes) => decryptKeyring(key(), record, sealRecord(key(), 1, record, bytes)),
  ],
])('the parser of %s either reads mutated bytes or throws UNSUPPORTED_BY_SERVER', async (_, valid, parse) => {
  const outcomes = new Set<string>();
  const property = fc.property(
    near(valid),
    async bytes => void outcomes.add(await outcomeOf(() => parse('record', bytes))),
  );
  await fc.assert(property, { numRuns: 500 * factor });
  expect([...outcomes].sort()).toEqual(['UNSUPPORTED_BY_SERVER', 'read']);
});

it('a snapshot with any one record mutated is either read or rejected with a VaultError', async () => {
  const names = [...editor.records.keys()].filter(name => /^(?:core|logical|sys\/policy)\//.test(name));
  const changes = fc.tuple(fc.constantFrom(...names), fc.boolean()).chain(([name, preferClear]) => {
    const inClear = preferClear && !/seal-config|keyring|hsm/.test(name);
    const stored = editor.records.get(name) as Uint8Array;
    return near(inClear ? editor.read(name) : stored).map(bytes => ({ name, stored, inClear, bytes }));
  });
  const outcomes = new Set<string>();
  const property = fc.property(changes, async ({ name, stored, inClear, bytes }) => {
    if (inClear) editor.write(name, bytes);
    else editor.records.set(name, bytes);
    const file = await editor.pack();
    editor.records.set(name, stored);
    await outcomeOf(async () => {
      const backup = await openSnapshot(file, { shares });
      const reads = ['secret', 'one']
        .map(mount => backup.secrets(mount))
        .flatMap(kv => [
          () => kv.list('app'),
          async () => {
            const { data } = await kv.get('app/db');
            if (!inClear) expect(data).toEqual({ word: 'hunter2' });
          },
        ]);
      for (const work of [
        ...reads,
        backup.prove,
        backup.mounts,
        backup.namespaces,
        () => backup.policies.read('default'),
      ])
        outcomes.add(await outcomeOf(work));
    });
  });
  await fc.assert(property, { numRuns: 80 * factor });
  expect([...outcomes]).toEqual(
    expect.arrayContaining(['read', 'SNAPSHOT_INVALID', 'UNSUPPORTED_BY_SERVER']),
  );
});

it('parseMounts rejects a mount table that decompresses to more than 64 MiB', () => {
  expect(() => parseMounts('core/mounts', packed(Buffer.alloc(65 << 20)))).toThrow(
    'unpacks to more than 64 MiB',
  );
});
