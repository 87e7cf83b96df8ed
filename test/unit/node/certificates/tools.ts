import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { EOL, tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { onTestFinished } from 'vitest';
import type { VaultClient } from '../../../../src/client.ts';
import { type Pki, type PkiRoleInput, pki } from '../../../../src/engines/pki/index.ts';

/** Mounts an engine with a root, and the role `web` for localhost and what is below example.com. */
export async function mountPki(root: VaultClient, mount: string, role: PkiRoleInput = {}): Promise<Pki> {
  await root.sys.mounts.enable(mount, { type: 'pki' });
  const engine = pki(root, mount);
  const { key_type = 'ec' } = role;
  await engine.generateRoot({ common_name: 'Test Root', key_type });
  await engine.writeRole('web', {
    allowed_domains: ['example.com'],
    allow_subdomains: true,
    key_type,
    ttl: '1h',
    ...role,
  });
  return engine;
}

export interface Workshop {
  readonly folder: string;
  /** Writes the files, then runs a command whose words have no blanks. Throws if it fails. */
  run(command: string, files?: Record<string, string>): string;
  read(name: string): string;
}

/** A folder for openssl and ssh-keygen, until the test ends. */
export function workshop(): Workshop {
  const folder = mkdtempSync(join(tmpdir(), 'certificates-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return {
    folder,
    read: name => readFileSync(join(folder, name), 'utf8'),
    run(command, files = {}) {
      for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
      const [program = '', ...words] = command.split(' ').map(word => (word === '""' ? '' : word));
      return execFileSync(program, words, { cwd: folder, encoding: 'utf8', stdio: 'pipe' }).replaceAll(
        EOL,
        '\n',
      );
    },
  };
}

/** Listens on loopback until the test ends. Returns the port. */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** The serial number of the other side, as Vault writes it. */
export function peerSerial(socket: unknown): string {
  const { serialNumber = '' } = (socket as TLSSocket).getPeerCertificate();
  return serialNumber.toLowerCase().replaceAll(/..(?!$)/g, '$&:');
}

/** Reading a certificate costs more than a request, so it happens once for each connection. */
const serials = new WeakMap<object, string>();

/** One request to loopback. Without an agent it makes a full handshake. */
export async function visit(
  options: RequestOptions,
): Promise<{ status: number; serial: string; body: string }> {
  const [response] = await once(
    get({ host: '127.0.0.1', servername: 'localhost', agent: false, ...options }),
    'response',
  );
  const serial = serials.get(response.socket) ?? peerSerial(response.socket);
  serials.set(response.socket, serial);
  return { status: response.statusCode, serial, body: await text(response) };
}
