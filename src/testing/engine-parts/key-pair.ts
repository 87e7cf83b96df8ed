import { createPrivateKey, type KeyObject } from 'node:crypto';
import { type PemBlock, pemBlocks } from '../x509/pem.ts';
import { parseCertificate } from './certificates-in.ts';

/** The error with which a server rejects a TLS certificate and its key. These are the errors of Go's `tls.X509KeyPair`. */
export function keyPairProblem(certificatePem: string, keyPem: string): string | undefined {
  const [certificateBlocks, keyBlocks] = [pemBlocks(certificatePem), pemBlocks(keyPem)];
  const leaf = certificateBlocks.find(({ type }) => type === 'CERTIFICATE');
  if (leaf === undefined) return `tls: ${missingCertificate(certificateBlocks)}`;
  const keyBlock = keyBlocks.find(({ type }) => /(?:^| )PRIVATE KEY$/.test(type));
  if (keyBlock === undefined) return `tls: ${missingKey(keyBlocks)}`;

  const certificate = parseCertificate(leaf.bytes);
  if (certificate === undefined) return 'x509: malformed certificate';
  const key = parsePrivateKey(keyBlock.bytes);
  if (key === undefined) return 'tls: failed to parse private key';
  if (key.asymmetricKeyType !== certificate.publicKey.asymmetricKeyType)
    return 'tls: private key type does not match public key type';
  return certificate.checkPrivateKey(key) ? undefined : 'tls: private key does not match public key';
}

/** The key of these DER bytes, or `undefined`. Like a server, this ignores the type that the PEM block claims. */
export function parsePrivateKey(bytes: Buffer): KeyObject | undefined {
  for (const type of ['pkcs8', 'pkcs1', 'sec1'] as const) {
    try {
      return createPrivateKey({ key: bytes, format: 'der', type });
    } catch {
      // The bytes have another encoding, or are not a key.
    }
  }
  return undefined;
}

function missingCertificate(blocks: readonly PemBlock[]): string {
  if (blocks.length === 0) return 'failed to find any PEM data in certificate input';
  if (blocks.length === 1 && blocks[0]?.type.endsWith('PRIVATE KEY'))
    return 'failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched';
  return `failed to find "CERTIFICATE" PEM block in certificate input ${afterSkipping(blocks)}`;
}

function missingKey(blocks: readonly PemBlock[]): string {
  if (blocks.length === 0) return 'failed to find any PEM data in key input';
  if (blocks.length === 1 && blocks[0]?.type === 'CERTIFICATE')
    return 'found a certificate rather than a key in the PEM for the private key';
  return `failed to find PEM block with type ending in "PRIVATE KEY" in key input ${afterSkipping(blocks)}`;
}

function afterSkipping(blocks: readonly PemBlock[]): string {
  return `after skipping PEM blocks of the following types: [${blocks.map(({ type }) => type).join(' ')}]`;
}
