import { statSync } from 'node:fs';
import type { Transport } from '../../http/transport.ts';
import { requiredText } from '../../session/methods/login-options.ts';
import { decodeText } from '../files/decode-text.ts';
import { readSmallFileSync } from '../files/read-small-file.ts';
import { type NodeTransportOptions, nodeTransport } from '../transport/node-transport.ts';
import { tlsSettings } from '../transport/tls-settings.ts';

export interface ClientCertificateFilesOptions extends NodeTransportOptions {
  readonly certFile: string;
  readonly keyFile: string;
}

/**
 * Returns a transport that shows the client certificate in two files, for `cert` of `./auth/methods`. It looks for
 * changed files before every login, and otherwise at most once a second. While the files are missing or do not belong
 * together, as in the middle of a replacement, it keeps the last pair that did.
 *
 * @example
 * ```ts
 * const transport = clientCertificateFiles({ certFile: '/run/tls/tls.crt', keyFile: '/run/tls/tls.key' });
 * await openSession(new VaultClient({ address: 'https://vault.example:8200', transport }), cert());
 * ```
 *
 * @throws {@link InvalidInputError} if the files cannot be used at the start.
 */
export function clientCertificateFiles(options: ClientCertificateFilesOptions): Transport {
  const paths = {
    certFile: requiredText('certFile', options?.certFile),
    keyFile: requiredText('keyFile', options.keyFile),
  };
  const read = (name: keyof typeof paths): string =>
    decodeText(readSmallFileSync(paths[name], name, 1 << 20), name);
  const open = (): Transport => {
    const pair = { cert: read('certFile'), key: read('keyFile') };
    tlsSettings(pair, { ca: 'tls.ca', cert: 'certFile', key: 'keyFile' });
    return nodeTransport({ ...options, tls: { ...options.tls, ...pair } });
  };
  let version = versionOf(paths.certFile);
  let current = open();
  let lookedMs = performance.now();

  return request => {
    if (request.path.endsWith('/login') || performance.now() - lookedMs >= 1000) {
      lookedMs = performance.now();
      // A new key always comes with a new certificate.
      const found = versionOf(paths.certFile);
      try {
        if (found !== version) current = open();
        version = found;
      } catch {
        // tried again at the next look
      }
    }
    return current(request);
  };
}

function versionOf(path: string): string | undefined {
  try {
    const { ino, size, ctimeMs } = statSync(path);
    return `${ino} ${size} ${ctimeMs}`;
  } catch {
    return undefined;
  }
}
