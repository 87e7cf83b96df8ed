import { isAscii, isUtf8 } from 'node:buffer';
import { goQuote } from '../wire/go-quote.ts';
import { urlProblem } from '../wire/url-problem.ts';
import { childAt, childrenOf, contentOf, dottedId, objectId } from './der.ts';
import { type AlternativeNames, commonNameId, serialNumberId, tags, userIdId } from './names.ts';

// What Go cannot parse throws a `SyntaxError` with Go's message.

/** The attributes that servers take from a CSR. They ignore the others. */
export interface Subject {
  readonly commonName: string;
  readonly serialNumber: string;
  readonly userIds: readonly string[];
}

/** Servers ignore the remaining kinds, such as directory names. */
export interface RequestedSans extends AlternativeNames {
  readonly otherNames: readonly { readonly oid: string; readonly isUtf8: boolean }[];
  /** Whether a DNS name has an `@` or an email address has none, which `names` cannot express. */
  readonly hasAmbiguousName: boolean;
}

const strings = { utf8: 0x0c, printable: 0x13, ia5: 0x16, bmp: 0x1e };

export function readSubject(name: Buffer): Subject {
  const pairs = childrenOf(name)
    .flatMap(childrenOf)
    .map(pair => ({ type: childAt(pair, 0), value: readString(childAt(pair, 1)) }));
  const valuesOf = (id: string): string[] =>
    pairs.filter(({ type }) => type.equals(objectId(id))).map(({ value }) => value);
  return {
    commonName: valuesOf(commonNameId).at(-1) ?? '',
    serialNumber: valuesOf(serialNumberId).at(-1) ?? '',
    userIds: valuesOf(userIdId),
  };
}

function readString(value: Buffer): string {
  const [tag] = value;
  const bytes = contentOf(value);
  if (tag === strings.utf8 && !isUtf8(bytes)) throw new SyntaxError('asn1: invalid UTF-8 string');
  if (tag === strings.printable && /[^a-z\d '()+,./:=?*&-]/i.test(bytes.toString()))
    throw new SyntaxError('asn1: syntax error: PrintableString contains invalid character');
  if (tag === strings.ia5 && !isAscii(bytes))
    throw new SyntaxError('asn1: syntax error: IA5String contains invalid character');
  return tag === strings.bmp ? Buffer.from(bytes).swap16().toString('utf16le') : bytes.toString();
}

export function readSans(values: readonly Buffer[]): RequestedSans {
  const tagged = (tag: number): Buffer[] => values.filter(value => value[0] === tag);
  const texts = (tag: number, kind: string): string[] => {
    const contents = tagged(tag).map(contentOf);
    if (!contents.every(isAscii)) throw new SyntaxError(`x509: SAN ${kind} is malformed`);
    return contents.map(String);
  };
  const hosts = texts(tags.dns, 'dNSName').filter(Boolean);
  const emails = texts(tags.email, 'rfc822Name').filter(Boolean);
  return {
    names: [...hosts, ...emails],
    ips: tagged(tags.ip).map(contentOf).map(readAddress),
    uris: texts(tags.uri, 'uniformResourceIdentifier').map(readUri),
    otherNames: tagged(tags.other).map(name => ({
      oid: dottedId(childAt(name, 0)),
      isUtf8: childAt(name, 1, 0)[0] === strings.utf8,
    })),
    hasAmbiguousName: hosts.some(name => name.includes('@')) || emails.some(name => !name.includes('@')),
  };
}

function readAddress(ip: Buffer): string {
  if (ip.length === 4) return ip.join('.');
  if (ip.length === 16) return ip.toString('hex').replaceAll(/.{4}(?!$)/g, '$&:');
  throw new SyntaxError(`x509: cannot parse IP address of length ${ip.length}`);
}

function readUri(uri: string): string {
  const host = /^[^/]*\/\/([^/?#]+)/.exec(uri)?.[1];
  const problem = urlProblem(uri) ?? (host?.split('.').includes('') ? 'invalid domain' : undefined);
  if (problem !== undefined) throw new SyntaxError(`x509: cannot parse URI ${goQuote(uri)}: ${problem}`);
  return uri.replace(/^[\w+.-]+:/, scheme => scheme.toLowerCase());
}
