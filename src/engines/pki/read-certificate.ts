import { type DerValue, readDer, readDocument } from './read-der.ts';

/** The fields that are needed to build a chain. Signatures are not verified here, because peers do that. */
export interface CertificateFields {
  readonly commonName: string;
  /** This and the next three are hex, only for comparing. A missing key id is empty. */
  readonly subject: string;
  readonly issuer: string;
  readonly keyId: string;
  readonly issuerKeyId: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

// RFC 5280, sections 4.1 and 4.2.1.
const oids = { commonName: '550403', keyId: '551d0e', altNames: '551d11', issuerKeyId: '551d23' } as const;
const tags = { oid: 0x06, version: 0xa0, keyId: 0x80, email: 0x81, dns: 0x82, uri: 0x86, ip: 0x87 } as const;

/** Returns `undefined` for anything but a certificate, such as the placeholder of a mock. */
export function readCertificate(text: string): CertificateFields | undefined {
  const body = readDocument(text)?.parts[0];
  const [, , issuer, validity, subject] = body?.parts.filter(({ tag }) => tag !== tags.version) ?? [];
  const [notBeforeMs = 0, notAfterMs] = validity?.parts.map(timeMs) ?? [];
  if (!body || !subject || !notAfterMs) return undefined;
  return {
    commonName: textOf(find(subject, oids.commonName)),
    subject: hexOf(subject),
    issuer: hexOf(issuer),
    keyId: hexOf(extension(body, oids.keyId)),
    issuerKeyId: hexOf(extension(body, oids.issuerKeyId)?.parts.find(({ tag }) => tag === tags.keyId)),
    notBeforeMs,
    notAfterMs,
  };
}

/** Returns the hosts, email addresses, URIs and IP addresses of a certificate or a signing request. */
export function readAltNames(text: string): string[] {
  const document = readDocument(text);
  const names = (document && extension(document, oids.altNames)?.parts) ?? [];
  return names.flatMap(name => {
    const { tag, bytes } = name;
    if (tag === tags.ip)
      return bytes.length === 4 ? bytes.join('.') : bytes.toHex().replace(/.{4}\B/g, '$&:');
    return tag === tags.dns || tag === tags.email || tag === tags.uri ? textOf(name) : [];
  });
}

function extension(within: DerValue, oid: string): DerValue | undefined {
  const wrapped = find(within, oid);
  return wrapped && readDer(wrapped.bytes)[0];
}

/** Attributes and extensions are sequences that start with their identifier and end with their value. */
function find({ parts }: DerValue, oid: string): DerValue | undefined {
  if (parts[0]?.tag === tags.oid && hexOf(parts[0]) === oid) return parts.at(-1);
  return parts.map(part => find(part, oid)).find(Boolean);
}

/** Years from 1950 to 2049 have two digits. */
function timeMs(time: DerValue): number {
  const text = textOf(time);
  const full = text.padStart(15, text < '50' ? '20' : '19');
  return Date.parse(full.replace(/^(....)(..)(..)(..)(..)/, '$1-$2-$3T$4:$5:'));
}

function textOf(value: DerValue | undefined): string {
  return new TextDecoder().decode(value?.bytes);
}

function hexOf(value: DerValue | undefined): string {
  return value === undefined ? '' : value.bytes.toHex();
}
