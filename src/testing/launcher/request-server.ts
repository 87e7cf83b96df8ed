import { readdirSync, readFileSync, statSync } from 'node:fs';
import { request } from 'node:http';
import { type RequestOptions, request as secureRequest } from 'node:https';
import { join } from 'node:path';
import { certificatesIn } from '../engine-parts/certificates-in.ts';
import type { Facts } from '../wire/flavor.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import type { ReadFlags } from './read-flags.ts';
import { serverEnv, systemError } from './server-options.ts';

/** Where the real commands look for a server if they are given no address. */
export const defaultAddress: string = 'https://127.0.0.1:8200';

export interface JsonResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

/** The TLS settings of a command, from its flags and its environment. */
export function tlsOptions(flags: ReadFlags['flags'], facts: Facts, io: LauncherIo): RequestOptions {
  const value = (flag: string, name: string): string | undefined =>
    flags.get(flag) ?? serverEnv(facts, io, name);
  const skip = value('tls-skip-verify', 'SKIP_VERIFY');
  const [caFile, caFolder] = [value('ca-cert', 'CACERT'), value('ca-path', 'CAPATH')];
  const [cert, key] = [value('client-cert', 'CLIENT_CERT'), value('client-key', 'CLIENT_KEY')];
  const servername = value('tls-server-name', 'TLS_SERVER_NAME');
  // OpenBao skips the files of the folder that are no certificates. Vault ignores the folder if it has a file.
  const readFolder = (folder: string): Buffer[] =>
    filesIn(folder).map(file => (facts.openbao ? readFileSync(file) : readCertificates(file)));
  const ca = [
    caFile ? load('CA File', caFile, readCertificates) : [],
    caFolder && (facts.openbao || !caFile) ? load('CA Path', caFolder, readFolder) : [],
  ].flat();
  return {
    rejectUnauthorized: skip !== 'true' && skip !== '1',
    ...((caFile || caFolder) && { ca }),
    ...(cert && { cert: load('client certificate', cert, readFileSync) }),
    ...(key && { key: load('client key', key, readFileSync) }),
    ...(servername && { servername }),
  };
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map(name => join(folder, name))
    .filter(path => !statSync(path).isDirectory());
}

function readCertificates(file: string): Buffer {
  const pem = readFileSync(file);
  if (certificatesIn(pem).length === 0) throw new LauncherProblem(`Couldn't parse PEM in: ${file}`);
  return pem;
}

function load(what: string, path: string, read: (path: string) => Pem): Pem {
  try {
    return read(path);
  } catch (error) {
    const reason = error instanceof LauncherProblem ? error.message : systemError('open', path, error);
    throw new LauncherProblem(`failed to setup TLS config: Error loading ${what}: ${reason}`);
  }
}

type Pem = Buffer | Buffer[];

/** Sends a GET request. Rejects with the real commands' message if no JSON comes back. */
export function getJson(url: URL, options: RequestOptions): Promise<JsonResponse> {
  return new Promise((resolve, reject) => {
    const send = url.protocol === 'https:' ? secureRequest : request;
    const sent = send(url, { ...options, agent: false, timeout: 60_000 }, response => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', part => {
        text += part;
      });
      response.on('error', reject);
      response.on('end', () => {
        try {
          resolve({ status: response.statusCode ?? 0, body: JSON.parse(text) });
        } catch {
          reject(new Error(`Get "${url.href}": status ${response.statusCode}, no JSON`));
        }
      });
    });
    sent.on('timeout', () => sent.destroy(new Error('timed out')));
    sent.on('error', error => reject(new Error(`Get "${url.href}": ${error.message}`)));
    sent.end();
  });
}
