import { isIPv4 } from 'node:net';
import { der, objectId, sequence } from './der.ts';

/** In the order in which Go writes them. */
const attributes = {
  country: '550406',
  province: '550408',
  locality: '550407',
  street_address: '550409',
  postal_code: '550411',
  organization: '55040a',
  ou: '55040b',
};
export const commonNameId = '550403';
export const serialNumberId = '550405';
export const userIdId = '0992268993f22c640101';

export type SubjectParts = { readonly [Name in keyof typeof attributes]?: readonly string[] };

export interface AlternativeNames {
  /** DNS names and email addresses. */
  readonly names: readonly string[];
  readonly ips: readonly string[];
  readonly uris: readonly string[];
}

export const tags = { other: 0xa0, email: 0x81, dns: 0x82, uri: 0x86, ip: 0x87 } as const;

export function distinguishedName(
  commonName: string,
  parts: SubjectParts & { readonly serialNumber?: string } = {},
  userIds: readonly string[] = [],
): Buffer {
  const set = (id: string, values: readonly string[] = []): Buffer[] => {
    const pairs = values.filter(Boolean).map(value => sequence(objectId(id), directoryString(value)));
    return pairs.length === 0 ? [] : [der(0x31, ...pairs.sort(Buffer.compare))];
  };
  const others = Object.entries(attributes).flatMap(([name, id]) =>
    set(id, parts[name as keyof SubjectParts]),
  );
  return sequence(
    ...others,
    ...set(commonNameId, [commonName]),
    ...set(serialNumberId, [parts.serialNumber ?? '']),
    ...userIds.flatMap(id => set(userIdId, [id])),
  );
}

function directoryString(text: string): Buffer {
  return der(/^[A-Za-z0-9 '()+,./:=?-]*$/.test(text) ? 0x13 : 0x0c, Buffer.from(text));
}

export function uriName(uri: string): Buffer {
  return der(tags.uri, Buffer.from(uri));
}

export function generalNames({ names, ips, uris }: AlternativeNames): Buffer[] {
  return [
    ...names.filter(name => !name.includes('@')).map(name => der(tags.dns, Buffer.from(name))),
    ...names.filter(name => name.includes('@')).map(name => der(tags.email, Buffer.from(name))),
    ...ips.map(ip => der(tags.ip, addressBytes(ip))),
    ...uris.map(uriName),
  ];
}

function addressBytes(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split('.').map(Number));
  const group = (text: string): Buffer =>
    isIPv4(text) ? addressBytes(text) : Buffer.from(text.padStart(4, '0'), 'hex');
  const [head, tail] = address
    .split('::')
    .map(half => Buffer.concat(half.split(':').filter(Boolean).map(group)));
  const bytes = Buffer.alloc(16);
  head?.copy(bytes);
  tail?.copy(bytes, 16 - tail.length);
  return bytes;
}
