import { records, type SealConfig, sealConfig, sealType } from '../storage/barrier.ts';
import { readBlob, writeBlob } from '../storage/protobuf.ts';
import { openBytes, sealBytes } from '../storage/seal-bytes.ts';
import type { Storage } from '../storage/storage.ts';
import type { World } from './world.ts';

const recoveryConfig = 'core/recovery-config';
/** The header of a record: its key term and its format. */
const headBytes = 5;
const blobs = [records.rootKey, records.recoveryKey];

/** The records of a snapshot that the keyring does not encrypt. */
export const sealRecordNames: readonly string[] = [records.config, recoveryConfig, records.keyring, ...blobs];

/** Those records as servers write them, without the keyring. */
export function writeSealRecords(
  store: Storage,
  { facts: { openbao }, nodes }: World,
): Map<string, Uint8Array> {
  const type = sealType(store);
  const scheme = sealConfig(store) as SealConfig;
  const config = (type: string, { shares, threshold }: SealConfig, stored_shares: number): Buffer =>
    Buffer.from(
      JSON.stringify({
        type,
        secret_shares: shares,
        secret_threshold: threshold,
        pgp_keys: null,
        nonce: '',
        backup: false,
        ...(!openbao && { stored_shares, name: '' }),
      }),
    );
  const written = new Map<string, Uint8Array>();
  const storedKeys = store.get(records.rootKey) === undefined ? 0 : 1;
  written.set(
    records.config,
    config(type, type === 'shamir' ? scheme : { shares: 1, threshold: 1 }, storedKeys),
  );
  if (type !== 'shamir') written.set(recoveryConfig, config('shamir', scheme, 0));
  for (const name of blobs) {
    const sealed = store.get<string>(name);
    const byKms = type !== 'shamir' || name === records.recoveryKey;
    if (sealed === undefined) continue;
    const bytes =
      name === records.rootKey
        ? rootKeyAsJson(Uint8Array.fromBase64(sealed), nodes)
        : Uint8Array.fromBase64(sealed);
    // Vault puts the name of a transit seal before the key version. The recovery key outlives its seal, and must not change.
    const keyId = !openbao && type === 'transit' && name === records.rootKey ? 'transit/v1' : 'v1';
    written.set(name, writeBlob(bytes, { keyId: byKms ? keyId : '' }));
  }
  return written;
}

/** A storage that came from a snapshot of an earlier release has the bare root key, with nonce and tag. */
function rootKeyAsJson(sealed: Uint8Array, nodes: World['nodes']): Uint8Array {
  if (sealed.length !== 12 + 32 + 16) return sealed;
  for (const { unsealKey } of nodes.map(node => node.state)) {
    const bare = unsealKey && openBytes(unsealKey, sealed);
    if (bare) return sealBytes(unsealKey, Buffer.from(JSON.stringify([bare.toBase64()])));
  }
  return sealed;
}

/** Stores those records of a snapshot. Earlier releases of the fake wrote them as JSON, as they are stored. */
export function putSealRecords(store: Storage, snapshot: ReadonlyMap<string, Buffer>): void {
  const json = (name: string) => JSON.parse(snapshot.get(name)?.toString() ?? '{}');
  const { type } = json(records.config);
  const scheme = json(type === 'shamir' ? records.config : recoveryConfig);
  for (const name of [records.config, records.keyring, ...blobs]) {
    const value = snapshot.get(name);
    if (value === undefined) continue;
    if (type === undefined) store.put(name, json(name));
    else if (name === records.config)
      store.put(name, { type, shares: scheme.secret_shares, threshold: scheme.secret_threshold });
    else store.put(name, (readBlob(value) ?? value.subarray(headBytes)).toBase64());
  }
}
