import type { KeyObject } from 'node:crypto';
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';

export interface IssuedCertificate {
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface CertificateAuthority {
  readonly caPem: string;
  /** Issues a server and client certificate. By default it is for 127.0.0.1 and localhost, and valid for ten days. */
  issue(request?: {
    commonName?: string;
    dnsNames?: readonly string[];
    ipAddresses?: readonly string[];
    notBefore?: Date;
    notAfter?: Date;
  }): IssuedCertificate;
}

export interface ParentAuthority extends CertificateAuthority {
  /** Creates an intermediate CA. */
  intermediate(commonName: string): ParentAuthority;
  /** Returns an expired certificate of this CA, with the same name and key. */
  expiredPem(): string;
}

const dayMs = 86_400_000;
const ecdsaWithSha256 = sequence(oid('2a8648ce3d040302'));

/** Creates an in-memory certificate authority for one test cluster (P-256, X.509 v3). */
export function createCertificateAuthority(commonName = 'vault-lifecycle test CA'): ParentAuthority {
  return authority(commonName);
}

function authority(
  commonName: string,
  parent?: { issuer: Buffer; ca: Record<'publicKey' | 'privateKey', KeyObject> },
): ParentAuthority {
  const ca = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const issuer = name(commonName);
  const now = Date.now();
  const validUntil = (notAfterMs: number): string =>
    certificate({
      issuer: parent?.issuer ?? issuer,
      subject: issuer,
      publicKey: ca.publicKey,
      signingKey: (parent?.ca ?? ca).privateKey,
      notBefore: new Date(now - dayMs),
      notAfter: new Date(notAfterMs),
      extensions: [
        extension('551d13', sequence(boolean(true)), { critical: true }),
        // keyCertSign and cRLSign.
        extension('551d0f', tlv(0x03, Buffer.from([0x01, 0x06])), { critical: true }),
      ],
    });
  return {
    caPem: validUntil(now + 10 * dayMs),
    expiredPem: () => validUntil(now - 60_000),
    intermediate: child => authority(child, { issuer, ca }),
    issue(request = {}) {
      const leaf = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      const { dnsNames = ['localhost'], ipAddresses = ['127.0.0.1'] } = request;
      const certificatePem = certificate({
        issuer,
        subject: name(request.commonName ?? 'localhost'),
        publicKey: leaf.publicKey,
        signingKey: ca.privateKey,
        notBefore: request.notBefore ?? new Date(now - dayMs),
        notAfter: request.notAfter ?? new Date(now + 10 * dayMs),
        extensions: [
          extension('551d13', sequence(), { critical: true }),
          // digitalSignature.
          extension('551d0f', tlv(0x03, Buffer.from([0x07, 0x80])), { critical: true }),
          // serverAuth and clientAuth.
          extension('551d25', sequence(oid('2b06010505070301'), oid('2b06010505070302'))),
          extension(
            '551d11',
            sequence(
              ...dnsNames.map(dns => tlv(0x82, Buffer.from(dns, 'ascii'))),
              ...ipAddresses.map(ip => tlv(0x87, Buffer.from(ip.split('.').map(Number)))),
            ),
          ),
        ],
      });
      return { certificatePem, keyPem: leaf.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString() };
    },
  };
}

function certificate(parts: {
  issuer: Buffer;
  subject: Buffer;
  publicKey: KeyObject;
  signingKey: KeyObject;
  notBefore: Date;
  notAfter: Date;
  extensions: readonly Buffer[];
}): string {
  const serial = randomBytes(16);
  serial[0] = 0x40 | ((serial[0] ?? 0) & 0x3f);
  const toBeSigned = sequence(
    tlv(0xa0, tlv(0x02, Buffer.from([2]))),
    tlv(0x02, serial),
    ecdsaWithSha256,
    parts.issuer,
    sequence(time(parts.notBefore), time(parts.notAfter)),
    parts.subject,
    parts.publicKey.export({ type: 'spki', format: 'der' }),
    tlv(0xa3, sequence(...parts.extensions)),
  );
  const signature = tlv(0x03, Buffer.from([0]), sign('sha256', toBeSigned, parts.signingKey));
  const base64 = sequence(toBeSigned, ecdsaWithSha256, signature).toString('base64');
  return `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
}

/** Encodes a DER element as tag, length and value. */
function tlv(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  if (length < 0x80) return Buffer.concat([Buffer.from([tag, length]), content]);
  const size = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return tlv(0x30, ...parts);
}

function oid(hex: string): Buffer {
  return tlv(0x06, Buffer.from(hex, 'hex'));
}

function boolean(value: boolean): Buffer {
  return tlv(0x01, Buffer.from([value ? 0xff : 0]));
}

function name(commonName: string): Buffer {
  return sequence(tlv(0x31, sequence(oid('550403'), tlv(0x0c, Buffer.from(commonName, 'utf8')))));
}

/** Encodes a UTCTime, which works for dates up to 2049. */
function time(date: Date): Buffer {
  const digits = date.toISOString().replaceAll(/[-:T]/g, '').slice(2, 14);
  return tlv(0x17, Buffer.from(`${digits}Z`, 'ascii'));
}

function extension(id: string, value: Buffer, options: { critical?: boolean } = {}): Buffer {
  return sequence(oid(id), ...(options.critical ? [boolean(true)] : []), tlv(0x04, value));
}
