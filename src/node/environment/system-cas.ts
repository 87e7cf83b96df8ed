import { readdirSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { readSmallFileSync } from '../files/read-small-file.ts';
import { pemBlocks } from '../transport/pem.ts';
import { readCertificate } from '../transport/tls-settings.ts';
import type { Environment } from './environment.ts';

export interface SystemCas {
  readonly certificates: readonly string[];
  /** The sources that had no certificates, for the error of a failed handshake. */
  readonly problems: readonly string[];
}

/** The bundles of Debian, Fedora, openSUSE, RHEL and Alpine. */
const linuxBundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const linuxFolders = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/**
 * Reads the CAs of `SSL_CERT_FILE`, `SSL_CERT_DIR` and the system's store. As in the CLIs, these variables
 * replace the bundle and the folders of Linux, and what cannot be read is skipped.
 */
export function readSystemCas(environment: Environment): SystemCas {
  const problems: string[] = [];
  const named = (variable: string, read: (value: string) => string[]): string[] | undefined => {
    const value = ifReadable(() => environment[variable]);
    const found = value ? read(value) : undefined;
    if (found?.length === 0) problems.push(`${variable} names no readable certificate`);
    return found;
  };
  const file = named('SSL_CERT_FILE', inFile);
  const folders = named('SSL_CERT_DIR', paths => paths.split(delimiter).flatMap(inFolder));
  let found: string[];
  if (process.platform === 'linux') {
    const store = (file ?? folders) ? [] : inRuntimeStore();
    found =
      store.length > 0
        ? store
        : [...(file ?? linuxBundles.flatMap(inFile)), ...(folders ?? linuxFolders.flatMap(inFolder))];
    if (found.length + problems.length === 0) problems.push('no CA of the system can be read in /etc/ssl');
  } else {
    // These stores also list intermediate CAs that the system does not trust on their own.
    const roots = inRuntimeStore().filter(isSelfIssued);
    if (roots.length === 0)
      problems.push("this runtime lists none of the system's CAs, which needs Node 22.15 or later");
    found = [...(file ?? []), ...(folders ?? []), ...roots];
  }
  return { certificates: [...new Set(found)].filter(readCertificate), problems };
}

function inRuntimeStore(): string[] {
  const tls = process.getBuiltinModule('node:tls') as { getCACertificates?(type: 'system'): string[] };
  return ifReadable(() => tls.getCACertificates?.('system')) ?? [];
}

function inFolder(folder: string): string[] {
  return (ifReadable(() => readdirSync(folder)) ?? []).flatMap(name => inFile(join(folder, name)));
}

function inFile(path: string): string[] {
  const text = ifReadable(() => {
    const stats = statSync(path);
    // Opening a pipe could block forever.
    return stats.isFile()
      ? readSmallFileSync(path, path, Math.min(stats.size, 1 << 24)).toString('latin1')
      : '';
  });
  return pemBlocks(text ?? '').flatMap(block => (block.label === 'CERTIFICATE' ? block.text : []));
}

function isSelfIssued(pem: string): boolean {
  const certificate = readCertificate(pem);
  return certificate !== undefined && certificate.subject === certificate.issuer;
}

/** A source may be missing, or denied by the permissions of Node or Deno. */
function ifReadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
