import { readdirSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileVersion } from '../files/file-version.ts';
import { readSmallFileSync } from '../files/read-small-file.ts';
import { isDer, pemBlocks, readCertificate } from '../transport/pem.ts';
import type { TrustedCertificate } from '../transport/tls-settings.ts';

/** The values of `SSL_CERT_FILE` and `SSL_CERT_DIR`. */
export type CaPaths = readonly [file: string | undefined, folders: string | undefined];

export interface SystemCas {
  readonly certificates: readonly TrustedCertificate[];
  /** The sources that had no certificates, for the error of a failed handshake. */
  readonly problems: readonly string[];
  /** False if a file could not be read for now, as when the process has no file descriptor left. */
  readonly isComplete: boolean;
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

const maxFileBytes = 1 << 24;

/**
 * Finds the CAs of `SSL_CERT_FILE`, `SSL_CERT_DIR` and the system's store. As in the CLIs, these variables
 * replace the bundle and the folders of Linux, and what cannot be read is skipped.
 *
 * `version` changes with any of the sources, and costs far less than `read`.
 */
export function findSystemCas([file, folders]: CaPaths): { readonly version: string; read(): SystemCas } {
  const isLinux = process.platform === 'linux';
  const bundles = file ? [file] : isLinux ? linuxBundles : [];
  const inFolders = (folders ? folders.split(delimiter) : isLinux ? linuxFolders : []).flatMap(filesIn);
  // A Node with its own OpenSSL lists only the CAs of that, so this list cannot replace the files of Linux.
  const listed = isLinux && (file || folders) ? [] : inRuntimeStore();
  const read = (): SystemCas => {
    const sources = [
      // PEM blocks are ASCII, and the comments in the system's files may be in any code page.
      bundles.map(path =>
        inFile(
          path,
          bytes => (isDer(bytes) && readCertificate(bytes)?.toString()) || bytes.toString('latin1'),
        ),
      ),
      inFolders.map(path => inFile(path, bytes => bytes.toString('latin1'))),
    ];
    const [fromBundles = [], fromFolders = []] = sources.map(files => files.flatMap(found => found ?? []));
    const fromFiles = new Set([...fromBundles, ...fromFolders]);
    const fromStore = new Set(listed?.flatMap(certificatesIn));
    const certificates = [...new Set([...fromFiles, ...fromStore])].flatMap(pem => {
      const parsed = readCertificate(pem);
      // The other stores also list intermediate CAs that the system does not trust on their own.
      return parsed && (isLinux || fromFiles.has(pem) || parsed.subject === parsed.issuer)
        ? { pem, parsed }
        : [];
    });
    const problems: string[] = [];
    if (file && fromBundles.length === 0)
      problems.push('SSL_CERT_FILE names no readable certificate (PEM must be saved as UTF-8)');
    if (folders && fromFolders.length === 0)
      problems.push('SSL_CERT_DIR names no readable certificate (PEM must be saved as UTF-8)');
    if (isLinux) {
      if (certificates.length + problems.length === 0)
        problems.push('no CA of the system can be read in /etc/ssl');
    } else if (listed === undefined) problems.push("this runtime cannot list the system's CAs");
    else if (!certificates.some(({ pem }) => fromStore.has(pem)))
      problems.push("the runtime lists no root CA of the system's store");
    return { certificates, problems, isComplete: !sources.flat().includes(undefined) };
  };
  return { version: [...[...bundles, ...inFolders].map(versionOf), listed?.length, listed].join(), read };
}

/** Returns `undefined` if the runtime has no function for it. Node reads the store only at the first call. */
function inRuntimeStore(): readonly string[] | undefined {
  const tls = process.getBuiltinModule('node:tls') as { getCACertificates?(type: 'system'): string[] };
  return tls.getCACertificates && (ifReadable(() => tls.getCACertificates?.('system')) ?? []);
}

function filesIn(folder: string): string[] {
  return (ifReadable(() => readdirSync(folder)) ?? []).map(name => join(folder, name));
}

function versionOf(path: string): string {
  const stats = ifReadable(() => statSync(path, { throwIfNoEntry: false }));
  return stats ? fileVersion(stats) : '';
}

/** Returns `undefined` after a failure that may pass. */
function inFile(path: string, decode: (bytes: Buffer) => string): string[] | undefined {
  const stats = ifReadable(() => statSync(path));
  // Opening a pipe could block forever.
  if (!stats?.isFile() || stats.size > maxFileBytes) return [];
  try {
    return certificatesIn(decode(readSmallFileSync(path, path, stats.size)));
  } catch (error) {
    const { code } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
    return code === 'EACCES' || code === 'EPERM' ? [] : undefined;
  }
}

function certificatesIn(text: string): string[] {
  return pemBlocks(text).flatMap(block => (block.label === 'CERTIFICATE' ? block.text : []));
}

/** A source may be missing, or denied by the permissions of Node or Deno. */
export function ifReadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
