import { createHash, type KeyObject, type X509Certificate } from 'node:crypto';
import { childAt, childrenOf, contentOf, der, integer, objectId, sequence } from './der.ts';
import { type AlternativeNames, generalNames, uriName } from './names.ts';

// Each function returns a list of one extension, or an empty list if the extension would be empty.

export const alternativeNamesId = '551d11';
export const subjectKeyIdId = '551d0e';
export const extensionRequestId = '2a864886f70d01090e';
export const basicConstraintsId = '551d13';
const keyUsageId = '551d0f';

const yes = der(0x01, Buffer.from([0xff]));

/** Go's names, by bit and by the last number of the identifier. Servers ignore names that they do not know. */
const usages = [
  'digitalsignature',
  'contentcommitment',
  'keyencipherment',
  'dataencipherment',
  'keyagreement',
  'certsign',
  'crlsign',
  'encipheronly',
];
const purposes = [
  'serverauth',
  'clientauth',
  'codesigning',
  'emailprotection',
  'ipsecendsystem',
  'ipsectunnel',
  'ipsecuser',
  'timestamping',
  'ocspsigning',
];

function extension(id: string, value: Buffer, critical = false): Buffer[] {
  return [sequence(objectId(id), ...(critical ? [yes] : []), der(0x04, value))];
}

function listExtension(id: string, items: readonly Buffer[], critical = false): Buffer[] {
  return items.length === 0 ? [] : extension(id, sequence(...items), critical);
}

function positions(known: readonly string[], names: readonly string[]): number[] {
  return known.flatMap((each, index) => (names.some(name => name.toLowerCase() === each) ? [index] : []));
}

export function basicConstraints(isCa: boolean, maxPathLength = -1): Buffer[] {
  const limit = maxPathLength < 0 ? [] : [integer(Math.min(maxPathLength, 127))];
  return extension(basicConstraintsId, isCa ? sequence(yes, ...limit) : sequence(), true);
}

export function keyUsage(names: readonly string[]): Buffer[] {
  const bits = positions(usages, names);
  if (bits.length === 0) return [];
  const byte = bits.reduce((sum, bit) => sum | (0x80 >> bit), 0);
  return extension(keyUsageId, der(0x03, Buffer.from([7 - Math.max(...bits), byte])), true);
}

export function extendedKeyUsage(names: readonly string[]): Buffer[] {
  return listExtension(
    '551d25',
    positions(purposes, names).map(index => objectId(`2b0601050507030${index + 1}`)),
  );
}

/** @param critical - Must be true if the subject is empty. */
export function alternativeNames(names: AlternativeNames, critical = false): Buffer[] {
  return listExtension(alternativeNamesId, generalNames(names), critical);
}

export function subjectKeyId(publicKey: KeyObject): Buffer[] {
  const bits = contentOf(childAt(publicKey.export({ type: 'spki', format: 'der' }), 1)).subarray(1);
  return extension(subjectKeyIdId, der(0x04, createHash('sha1').update(bits).digest()));
}

export function authorityKeyId(id: Buffer | undefined): Buffer[] {
  return listExtension('551d23', id === undefined ? [] : [der(0x80, id)]);
}

export function authorityAccess(ocsp: readonly string[], issuers: readonly string[]): Buffer[] {
  return listExtension('2b06010505070101', [
    ...ocsp.map(url => sequence(objectId('2b06010505073001'), uriName(url))),
    ...issuers.map(url => sequence(objectId('2b06010505073002'), uriName(url))),
  ]);
}

export function crlLocations(urls: readonly string[]): Buffer[] {
  return listExtension(
    '551d1f',
    urls.map(url => sequence(der(0xa0, der(0xa0, uriName(url))))),
  );
}

/** The value of an extension in a sequence of them. */
export function findExtension(extensions: Buffer, id: string): Buffer | undefined {
  const found = childrenOf(extensions).find(each => childAt(each, 0).equals(objectId(id)));
  return found && contentOf(childAt(found, -1));
}

function extensionOf({ raw }: X509Certificate, id: string): Buffer | undefined {
  const extensions = childrenOf(childAt(raw, 0)).find(part => part[0] === 0xa3);
  return extensions && findExtension(childAt(extensions, 0), id);
}

export function allowsCrlSigning(certificate: X509Certificate): boolean {
  const value = extensionOf(certificate, keyUsageId);
  const bits = (value && contentOf(value)[1]) ?? 0;
  return (bits & (0x80 >> usages.indexOf('crlsign'))) !== 0;
}

/** Unlike `certificate.ca`, and like a server, this ignores the key usage. */
export function isAuthority(certificate: X509Certificate): boolean {
  const value = extensionOf(certificate, basicConstraintsId);
  const flag = value && childrenOf(value).find(part => part[0] === 0x01);
  return flag !== undefined && contentOf(flag)[0] !== 0;
}

/** How many authorities may follow this one in a chain; -1 if there is no limit. */
export function maxPathLengthOf(certificate: X509Certificate): number {
  const value = extensionOf(certificate, basicConstraintsId);
  const limit = value && childrenOf(value).find(part => part[0] === 0x02);
  return limit ? Number.parseInt(contentOf(limit).toString('hex'), 16) : -1;
}

export function keyIdsOf(
  certificate: X509Certificate,
): Record<'authority_key_id' | 'subject_key_id', string> {
  const idAt = (extension: string, ...path: readonly number[]): string => {
    const value = extensionOf(certificate, extension);
    return value
      ? contentOf(childAt(value, ...path))
          .toString('hex')
          .replace(/..(?!$)/g, '$&:')
      : '';
  };
  return { authority_key_id: idAt('551d23', 0), subject_key_id: idAt(subjectKeyIdId) };
}
