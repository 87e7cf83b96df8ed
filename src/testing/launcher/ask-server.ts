import { readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { type RequestOptions, request as secureRequest } from 'node:https';
import { join } from 'node:path';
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
  const inFolder = (folder: string): Buffer[] =>
    readdirSync(folder).map(name => readFileSync(join(folder, name)));
  return {
    rejectUnauthorized: skip !== 'true' && skip !== '1',
    ...(caFile && { ca: load('CA File', caFile, readFileSync) }),
    ...(!caFile && caFolder && { ca: load('CA Path', caFolder, inFolder) }),
    ...(cert && { cert: load('client certificate', cert, readFileSync) }),
    ...(key && { key: load('client key', key, readFileSync) }),
    ...(servername && { servername }),
  };
}

function load(what: string, path: string, read: (path: string) => Pem): Pem {
  try {
    return read(path);
  } catch (error) {
    throw new LauncherProblem(
      `failed to setup TLS config: Error loading ${what}: ${systemError('open', path, error)}`,
    );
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
