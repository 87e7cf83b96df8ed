import { createHash, createHmac } from 'node:crypto';
import { stringifyJson } from '../../core/json.ts';
import { bytesField, numberField } from './protobuf.ts';
import { sealBytes } from './seal-bytes.ts';
import type { Storage } from './storage.ts';

/** The parts of what `engines/kv` stores that a snapshot shows. */
type Settings = {
  readonly maxVersions: number;
  readonly casRequired: boolean;
  readonly deleteAfterSeconds: number;
  readonly metadataCasRequired: boolean;
};
type Version = {
  readonly createdMs: number;
  readonly deletionMs: number | null;
  readonly destroyed: boolean;
};
type Metadata = Settings & {
  readonly versions: Readonly<Record<string, Version>>;
  readonly currentVersion: number;
  readonly oldestVersion: number;
  readonly createdMs: number;
  readonly updatedMs: number;
  readonly customMetadata: Readonly<Record<string, string>> | null;
};

type Entry = readonly [name: string, value: Uint8Array];

/** Stored values never change, so the next snapshot can use their records again. */
const written = new WeakMap<Metadata, { readonly place: string; readonly entry: Entry }>();

/** A KV v2 engine as servers store it. Its salt and key are derived from `uuid`, so that they need not be stored. */
export function* kv2Records(storage: Storage, uuid: string): Generator<Entry> {
  const key = createHash('sha256').update(uuid).digest();
  yield ['salt', Buffer.from(uuid)];
  yield ['policy/metadata', Buffer.from(JSON.stringify({ keys: { 1: { key: key.toString('base64') } } }))];
  yield ['upgrading', numberField(2, true)];
  const config = storage.get<Settings>('config');
  if (config)
    yield [
      'config',
      Buffer.concat([settingsFields(1, config), numberField(400, config.metadataCasRequired)]),
    ];
  const nameOf = nameEncrypter(key, uuid);
  for (const path of storage.keys('meta/')) {
    const metadata = storage.get(`meta/${path}`) as Metadata;
    let known = written.get(metadata);
    if (known?.place !== uuid + path)
      known = { place: uuid + path, entry: [nameOf(path), metadataMessage(path, metadata)] };
    written.set(metadata, known);
    yield known.entry;
    for (const version of Object.keys(metadata.versions)) {
      const data = storage.get(`data/${path}/${version}`);
      if (data === undefined) continue;
      const hash = createHash('sha256').update(`${uuid}${path}|${version}`).digest('hex');
      yield [`versions/${hash.slice(0, 3)}/${hash.slice(3)}`, textField(1, stringifyJson(data))];
    }
  }
}

/** Each segment of a path is encrypted with a key of its folder. */
function nameEncrypter(key: Uint8Array, uuid: string): (path: string) => string {
  const folders = new Map<string, { readonly name: string; readonly keys: Buffer }>();
  return function nameOf(path): string {
    const slash = path.lastIndexOf('/');
    const above = slash < 0 ? '' : `/${path.slice(0, slash)}`;
    const folder = folders.get(above) ?? {
      name: slash < 0 ? 'metadata' : nameOf(above.slice(1)),
      keys: hkdf(key, `${uuid}/metadata${above}`),
    };
    folders.set(above, folder);
    const segment = Buffer.from(path.slice(slash + 1));
    const nonce = hmac(folder.keys.subarray(32), segment).subarray(0, 12);
    const sealed = Buffer.from(sealBytes(folder.keys.subarray(0, 32), segment, nonce));
    return `${folder.name}/${base62(Buffer.from(`1:${sealed.toString('base64')}`))}`;
  };
}

/** 64 bytes of HKDF-SHA256. Node's own rejects an `info` of more than 1024 bytes, and paths can be longer. */
function hkdf(key: Uint8Array, info: string): Buffer {
  const extracted = hmac(Buffer.alloc(32), key);
  const first = hmac(extracted, Buffer.from(`${info}\x01`));
  return Buffer.concat([first, hmac(extracted, Buffer.concat([first, Buffer.from(`${info}\x02`)]))]);
}

function hmac(key: Uint8Array, bytes: Uint8Array): Buffer {
  return createHmac('sha256', key).update(bytes).digest();
}

function base62(bytes: Buffer): string {
  const digits = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
  let text = '';
  for (let left = BigInt(`0x${bytes.toString('hex')}`); left > 0n; left /= 62n)
    text = digits[Number(left % 62n)] + text;
  return text;
}

function metadataMessage(path: string, key: Metadata): Buffer {
  return Buffer.concat([
    textField(1, path),
    ...Object.entries(key.versions).map(([number, { createdMs, deletionMs, destroyed }]) =>
      bytesField(
        2,
        numberField(1, Number(number)),
        bytesField(2, timeField(1, createdMs), timeField(2, deletionMs), numberField(3, destroyed)),
      ),
    ),
    numberField(3, key.currentVersion),
    numberField(4, key.oldestVersion),
    timeField(5, key.createdMs),
    timeField(6, key.updatedMs),
    settingsFields(7, key),
    ...Object.entries(key.customMetadata ?? {}).map(([name, value]) =>
      bytesField(10, textField(1, name), textField(2, value)),
    ),
    numberField(400, key.metadataCasRequired),
  ]);
}

function settingsFields(first: number, { maxVersions, casRequired, deleteAfterSeconds }: Settings): Buffer {
  return Buffer.concat([
    numberField(first, maxVersions),
    numberField(first + 1, casRequired),
    timeField(first + 2, deleteAfterSeconds * 1000),
  ]);
}

function textField(number: number, text: string): Buffer {
  return bytesField(number, Buffer.from(text));
}

function timeField(number: number, ms: number | null): Buffer {
  if (ms === null) return Buffer.alloc(0);
  const seconds = Math.floor(ms / 1000);
  return bytesField(number, numberField(1, seconds), numberField(2, Math.round((ms - seconds * 1000) * 1e6)));
}
