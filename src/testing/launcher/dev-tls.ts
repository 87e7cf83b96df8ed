import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateCertificate } from '../adapters/certificate.ts';
import type { TlsFiles } from '../adapters/tls-files.ts';
import { createFolder } from './create-folder.ts';

export interface DevTls {
  readonly files: TlsFiles;
  readonly caFile: string;
  remove(): void;
}

/** The files of `-dev-tls`: `vault-ca.pem`, `vault-cert.pem`, `vault-key.pem`. */
export function createDevTls(folder: string | undefined, names: readonly string[]): DevTls {
  if (folder !== undefined) createFolder(folder);
  const place = folder ?? mkdtempSync(join(tmpdir(), 'vault-tls'));
  const local = [
    'localhost',
    'localhost4',
    'localhost6',
    'localhost.localdomain',
    hostname(),
    '127.0.0.1',
    '::1',
  ];
  const { caPem, certPem, keyPem } = generateCertificate([...new Set([...local, ...names])]);
  const caFile = join(place, 'vault-ca.pem');
  const generated = [
    [caFile, caPem],
    [join(place, 'vault-cert.pem'), certPem],
    [join(place, 'vault-key.pem'), keyPem],
  ] as const;
  for (const [file, pem] of generated) writeFileSync(file, pem, { mode: 0o600 });
  return {
    files: { cert: certPem, key: keyPem },
    caFile,
    remove() {
      for (const [file] of generated) rmSync(file, { force: true });
      if (folder === undefined) rmSync(place, { recursive: true, force: true });
    },
  };
}
