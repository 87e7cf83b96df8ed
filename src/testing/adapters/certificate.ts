import { createPrivateKey, createPublicKey, generateKeyPairSync, randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { signerOf, writeCertificate } from '../x509/documents.ts';
import { alternativeNames, basicConstraints, extendedKeyUsage, keyUsage } from '../x509/extensions.ts';
import { distinguishedName } from '../x509/names.ts';

/** A certificate, its key, and the authority that signed it, all as PEM. */
export interface GeneratedCertificate {
  readonly certPem: string;
  readonly keyPem: string;
  readonly caPem: string;
}

const hourMs = 3_600_000;

/**
 * Creates an authority and a certificate for these names, both with P-256 keys and valid for a month. Nothing is
 * written to disk, and the authority signs nothing else.
 */
export function generateCertificate(names: readonly string[]): GeneratedCertificate {
  const authority = generatePemKeys();
  const server = generatePemKeys();
  const signer = {
    name: distinguishedName('vault-fake authority'),
    key: createPrivateKey(authority.privateKey),
  };
  const validity = { notBeforeMs: Date.now() - hourMs, notAfterMs: Date.now() + 30 * 24 * hourMs };
  const ca = writeCertificate(signer, {
    ...validity,
    serial: randomBytes(16),
    subject: signer.name,
    publicKey: createPublicKey(authority.publicKey),
    extensions: [...basicConstraints(true), ...keyUsage(['CertSign', 'CRLSign'])],
  });
  // The key identifier lets a client that trusts several of these authorities, which share a name, find the right one.
  const issuer = signerOf(ca, authority.privateKey);
  const leaf = writeCertificate(issuer, {
    ...validity,
    serial: randomBytes(16),
    subject: distinguishedName(names[0] ?? 'localhost'),
    publicKey: createPublicKey(server.publicKey),
    extensions: [
      ...basicConstraints(false),
      ...keyUsage(['DigitalSignature']),
      ...extendedKeyUsage(['ServerAuth', 'ClientAuth']),
      ...alternativeNames({ names: names.filter(name => !isIP(name)), ips: names.filter(isIP), uris: [] }),
    ],
  });
  return {
    caPem: `${ca}\n`,
    certPem: `${leaf}\n`,
    keyPem: server.privateKey,
  };
}

/**
 * A `KeyObject` from `generateKeyPairSync` shares a lock with the job that generated it. Node deadlocks if it collects
 * that job while it reads the key's `asymmetricKeyDetails` or exports a JWK. A key imported from PEM has its own lock.
 */
function generatePemKeys(): { readonly publicKey: string; readonly privateKey: string } {
  return generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
}
