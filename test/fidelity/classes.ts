import { X509Certificate } from 'node:crypto';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';

/** The location of a leaf value in a response. */
export interface Place {
  readonly flavor: FakeFlavor;
  /** The step's `do`. */
  readonly what: string;
  /** The key of the leaf, or of the list that contains it. */
  readonly key: string;
}

/**
 * A class of values that differ between servers. The label names the format, so that a wrong format is a difference.
 */
interface VolatileClass {
  readonly form: RegExp;
  /** Only under these keys. */
  readonly key?: RegExp;
  /** Only in responses to these steps. */
  readonly what?: RegExp;
  label(value: string): string;
}

const uuid = '[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}';

/** The first matching class applies. */
const classes: readonly VolatileClass[] = [
  { form: new RegExp(`^${uuid}$`), label: () => 'uuid' },
  { form: /^s\.[0-9A-Za-z]{24}$/, label: () => 'token-s' },
  { form: /^s\.[0-9A-Za-z]{24}\.[0-9A-Za-z]{6}$/, label: () => 'token-s-namespaced' },
  { form: /^hvs\.[0-9A-Za-z]{24}$/, label: () => 'token-hvs' },
  { form: /^hvs\.CAES[\w-]{60,}$/, label: () => 'token-hvs-long' },
  { form: /^b\.[\w-]{80,}$/, label: () => 'token-b' },
  { form: /^hvb\.[\w-]{80,}$/, label: () => 'token-hvb' },
  { form: /^(?=.*[a-z])(?=.*[A-Z])[0-9A-Za-z]{24}$/, label: () => 'accessor' },
  {
    form: /^[a-z][a-z0-9-]*(_[a-z0-9-]+)*_[0-9a-f]{8}$/,
    key: /accessor/,
    label: value => `mount-${value.split('_')[0] ?? ''}`,
  },
  { form: /^(entity|group)_[0-9a-f]{8}$/, label: () => 'unnamed' },
  { form: /^(entity|group)_[0-9a-f]{8}\.root$/, label: () => 'unnamed-root' },
  { form: /^h[0-9a-f]{64}$/, label: () => 'lease' },
  { form: /^h[0-9a-f]{64}\.[0-9A-Za-z]{6}$/, label: () => 'lease-namespaced' },
  { form: /^(?=.*[a-z])(?=.*[A-Z])[0-9A-Za-z]{24}\.[0-9A-Za-z]{6}$/, label: () => 'accessor-namespaced' },
  { form: new RegExp(`^${uuid}\\.[0-9A-Za-z]{6}$`), label: () => 'uuid-namespaced' },
  {
    form: /^[0-9A-Za-z]{6}$/,
    key: /^(id|namespace_id)$/,
    what: / sys\/(namespaces|locked-users)/,
    label: () => 'namespace-id',
  },
  { form: /^v-.+-[0-9A-Za-z]{20}-\d{10}$/, key: /^username$/, label: value => `user-${value.slice(0, -32)}` },
  {
    form: /^\S+$/,
    key: /^password$/,
    what: / database\/(static-)?creds\//,
    label: value => `password-of-${value.length}`,
  },
  { form: /^hmac-sha256:[0-9a-f]{64}$/, label: () => 'hmac' },
  { form: /^vault:v\d+:[\w+/=-]+$/, label: value => `${value.split(':', 2).join('-')}-of-${near(value)}` },
  { form: /^-----BEGIN /, what: / pki[\w-]*\//, label: pemContents },
  { form: /^[0-9a-f]{2}(:[0-9a-f]{2}){17,19}$/, label: () => 'serial' },
  { form: /^[0-9a-f]{12,16}$/, key: /^serial_number$/, what: / ssh\//, label: () => 'ssh-serial' },
  {
    form: /^ssh-\S+ AAAA\S+\n$/,
    what: / ssh\//,
    label: value => `${value.split(/[ @]/)[0]}-of-${value.length}`,
  },
  {
    form: /^-----BEGIN /,
    label: value => `pem-${(/BEGIN ([A-Z ]+)-/.exec(value)?.[1] ?? '').replaceAll(' ', '-')}`,
  },
  { form: /^eyJjbHVzdGVy[\w+/=]+$/, label: () => 'replication-state' },
  { form: /^vault-cluster-[0-9a-f]{8}$/, label: () => 'cluster-name' },
  { form: /^[0-9a-f]{32,}$/, key: /key|nonce|token|hmac|sha/, label: value => `hex-${value.length}` },
  {
    form: /^[\w+/=-]{16,}$/,
    key: /^(encoded_token|encoded_root_token|otp|keys_base64|root_token|public_key|publickey|random_bytes|challenge|secret_id|role_id|client_id|entity_id)$/,
    label: value => `random-of-${value.length}`,
  },
  { form: /^eyJwb2xpY3ki[\w+/=]+$/, key: /^backup$/, label: () => 'transit-backup' },
  { form: /^\S+$/, key: /^password$/, what: /\/generate$/, label: value => `password-of-${value.length}` },
  {
    form: /^[\w+/=-]{20,}$/,
    key: /^plaintext$/,
    what: /\/datakey\/plaintext/,
    label: value => `datakey-of-${value.length}`,
  },
  { form: /^[\w+/=-]{20,}$/, what: /transit\/(byok-)?export\//, label: value => `key-of-${near(value)}` },
  // The tests' Vault is built on the machine that runs them.
  { form: /^20\d\d-\d\d-\d\dT\d\d:\d\d:\d\dZ$/, key: /^build_date$/, label: () => 'build-date' },
];

/** Summarizes the blocks of a PEM text and each certificate, so that a wrong name, key or usage is a difference. */
function pemContents(value: string): string {
  const blocks = [...value.matchAll(/-----BEGIN ([\w ]+)-----[^-]+-----END \1-----/g)].map(([pem, kind]) => {
    if (kind !== 'CERTIFICATE') return kind;
    const { subject, issuer, subjectAltName, publicKey, keyUsage, ca, infoAccess, validFrom, validTo } =
      new X509Certificate(pem);
    const minutes = Math.floor((Date.parse(validTo) - Date.parse(validFrom)) / 60_000);
    return [
      subject,
      'by',
      issuer,
      subjectAltName,
      publicKey.asymmetricKeyType,
      keyUsage,
      ca ? 'ca' : 'leaf',
      infoAccess,
      `${minutes}m`,
    ].join();
  });
  return `pem-${blocks.join('-and-')}${value.endsWith('\n') ? '-newline' : ''}`.replaceAll(/\W+/g, '-');
}

/** Rounds a length down, because ECDSA signatures and serialized keys vary by a few bytes. */
function near(value: string): number {
  const version = /^vault:v\d+:/.exec(value)?.[0].length ?? 0;
  return Math.floor((value.length - version) / 16) * 16;
}

/** Returns the label of a string that is volatile in its entirety. */
export function labelOf(value: string, place: Place): string | undefined {
  return classes
    .find(
      each =>
        (each.key === undefined || each.key.test(place.key)) &&
        (each.what === undefined || each.what.test(place.what)) &&
        each.form.test(value),
    )
    ?.label(value);
}

export const timeForm: RegExp = /^[12]\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/** Whether a number is a Unix timestamp. The versions of a transit key map to nothing else. */
export function isUnixTime(text: string, { key, what }: Place): boolean {
  if (!/^[12]\d{9}$/.test(text)) return false;
  return (
    /time|date|utc|^(expiration|not_before)$/.test(key) ||
    (/ transit[\w-]*\/keys\//.test(what) && /^\d+$/.test(key))
  );
}

/** Whether a number is a raft index, an encryption count, or a standby's heartbeat timing. */
export function isRaftIndex(text: string, { key }: Place): boolean {
  return (
    /^-?\d+$/.test(text) &&
    /^((last|applied|commit|raft_(committed|applied))_)?index$|^encryptions$|_heartbeat_ms$|^echo_duration_ms$|^clock_skew_ms$/.test(
      key,
    )
  );
}

/** Whether a key holds a remaining TTL, which may be slightly lower on a slower server. */
export function isRemainingTtl(key: string): boolean {
  return /^(ttl|lease_duration|secret_id_ttl)$/.test(key);
}

/** Volatile values inside longer strings. */
export const insideText: readonly { readonly form: RegExp; label(value: string): string }[] = [
  { form: new RegExp(uuid, 'g'), label: () => 'uuid' },
  { form: /(?<=notAfter (?:of )?|CA certificate at )20\d\d-[\d:.T-]+Z/g, label: () => 'end-of-validity' },
  { form: /127\.0\.0\.1:\d+/g, label: () => 'address' },
  { form: /(?<=\/)h[0-9a-f]{64}\b/g, label: () => 'lease' },
  { form: /(?<=\/)(?=[0-9]*[A-Za-z])(?=\w*[A-Z])(?=\w*[a-z])[0-9A-Za-z]{24}$/g, label: () => 'accessor' },
];

/** Whether a list is sorted by values that differ between servers. */
export function isUnordered(place: Place): boolean {
  return (
    (place.key === 'keys' && /^(LIST|GET) (auth\/token\/accessors|auth\/\S+\/secret-id)/.test(place.what)) ||
    (place.key === 'keys' && /^(LIST|GET) identity\/\S+\/(id|name)\b/.test(place.what)) ||
    (place.key === 'keys' && /^(LIST|SCAN|GET) sys\/leases\/lookup/.test(place.what)) ||
    (place.key === 'keys' && /^LIST pki\/certs/.test(place.what)) ||
    // Namespaces are sorted by IDs that the response does not show.
    (place.key === 'keys' && /^(LIST|SCAN|GET) (\S+\/)?sys\/namespaces/.test(place.what))
  );
}
