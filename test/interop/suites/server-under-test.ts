import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { freePort } from '../../servers/free-port.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** What runs as `bao` or `vault`: a real binary from `.servers/`, or the launcher. */
const serverKinds = ['fake-bao', 'fake-vault', 'openbao-2.7.2', 'openbao-2.6.2', 'vault-1.21.4'] as const;
export type ServerKind = (typeof serverKinds)[number];

/** The real server that a fake stands for. */
const realOf: Partial<Record<ServerKind, ServerKind>> = {
  'fake-bao': 'openbao-2.7.2',
  'fake-vault': 'vault-1.21.4',
};

/**
 * Prints whether each fake fails the same tests as its real server in this run. A mismatch sets the exit code.
 */
export function compareWithReal(failed: ReadonlyMap<ServerKind, readonly string[]>): void {
  for (const [kind, own] of failed) {
    const real = realOf[kind];
    const others = real && failed.get(real);
    if (others === undefined) continue;
    const same = [...own].sort().join('\n') === [...others].sort().join('\n');
    console.log(`${kind}: ${same ? 'exactly' : 'NOT'} what passes on ${real}`);
    if (!same) process.exitCode = 1;
  }
}

export interface ServerUnderTest extends AsyncDisposable {
  readonly folder: string;
  readonly url: string;
  readonly rootToken: string;
  readonly unsealKeys: readonly string[];
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  /** Sends a request with the root token. Throws on an error status. */
  call(method: string, path: string, body?: unknown): Promise<Record<string, never>>;
}

/** Bundles the launcher into a folder and links it as `bao` and `vault`. */
export async function linkLauncher(folder: string): Promise<string> {
  const bin = join(folder, 'bin');
  mkdirSync(bin, { recursive: true });
  await build({
    absWorkingDir: root,
    entryPoints: ['src/testing/launcher/vault-fake.ts'],
    outfile: join(bin, 'vault-fake.mjs'),
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    logLevel: 'silent',
  });
  for (const name of ['bao', 'vault']) symlinkSync('vault-fake.mjs', join(bin, name));
  return bin;
}

/** Runs a command of the launcher without having to make it executable. */
export function launcherCommand(bin: string, name: 'bao' | 'vault'): readonly [string, string] {
  return [process.execPath, join(bin, name)];
}

/** Starts a server with a configuration file and TLS, initializes and unseals it. The same for all kinds. */
export async function startServerUnderTest(kind: ServerKind, tls: boolean): Promise<ServerUnderTest> {
  const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
  const files = {
    caFile: join(folder, 'ca.crt'),
    certFile: join(folder, 'vault.crt'),
    keyFile: join(folder, 'vault.key'),
  };
  const authority = createCertificateAuthority();
  const { certificatePem, keyPem } = authority.issue();
  writeFileSync(files.caFile, authority.caPem);
  writeFileSync(files.certFile, certificatePem);
  writeFileSync(files.keyFile, keyPem);
  const port = await freePort();
  const secure = tls
    ? `tls_cert_file = "${files.certFile}"\n tls_key_file = "${files.keyFile}"`
    : 'tls_disable = true';
  const config = join(folder, 'server.hcl');
  writeFileSync(
    config,
    `storage "inmem" {}
listener "tcp" {
  address = "127.0.0.1:${port}"
  ${secure}
  telemetry { unauthenticated_metrics_access = true }
}
telemetry { prometheus_retention_time = "1h" }
api_addr = "${tls ? 'https' : 'http'}://127.0.0.1:${port}"
${kind.includes('vault') ? 'disable_mlock = true' : ''}
`,
  );
  const process_ = await spawnServer(kind, folder, config);
  const url = `${tls ? 'https' : 'http'}://127.0.0.1:${port}`;
  const stop = async (): Promise<void> => {
    const ended = new Promise(resolve => process_.once('exit', resolve));
    if (process_.exitCode === null) {
      process_.kill('SIGTERM');
      await ended;
    }
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    const send = sender(url, authority.caPem);
    await until(() => send('GET', 'sys/seal-status', ''));
    const init = await send('PUT', 'sys/init', '', { secret_shares: 5, secret_threshold: 3 });
    const { keys, root_token: rootToken } = init as unknown as { keys: string[]; root_token: string };
    for (const key of keys.slice(0, 3)) await send('PUT', 'sys/unseal', '', { key });
    const call: ServerUnderTest['call'] = (method, path, body) => send(method, path, rootToken, body);
    await until(() => call('GET', 'sys/mounts'));
    return { folder, url, rootToken, unsealKeys: keys, ...files, call, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function spawnServer(kind: ServerKind, folder: string, config: string): Promise<ChildProcess> {
  const options = { cwd: folder, env: { ...process.env, HOME: folder }, stdio: 'ignore' } as const;
  const args = ['server', `-config=${config}`];
  if (kind.startsWith('fake-')) {
    const bin = await linkLauncher(folder);
    const [node, script] = launcherCommand(bin, kind === 'fake-bao' ? 'bao' : 'vault');
    return spawn(node, [script, ...args], options);
  }
  return spawn(join(root, '.servers', kind, kind.startsWith('vault') ? 'vault' : 'bao'), args, options);
}

type Send = (method: string, path: string, token: string, body?: unknown) => Promise<Record<string, never>>;

function sender(url: string, ca: string): Send {
  return async (method, path, token, body) => {
    const { request } = url.startsWith('https:') ? await import('node:https') : await import('node:http');
    return await new Promise((resolve, reject) => {
      const headers = token === '' ? {} : { 'X-Vault-Token': token };
      const sent = request(`${url}/v1/${path}`, { method, headers, ca, agent: false }, response => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', part => {
          text += part;
        });
        response.on('end', () => {
          const status = response.statusCode ?? 0;
          if (status >= 400) reject(new Error(`${method} ${path}: ${status} ${text}`));
          else resolve(text === '' ? {} : JSON.parse(text));
        });
      });
      sent.on('error', reject);
      sent.end(body === undefined ? undefined : JSON.stringify(body));
    });
  };
}

async function until(done: () => Promise<unknown>): Promise<void> {
  const end = Date.now() + 15_000;
  for (;;) {
    try {
      await done();
      return;
    } catch (error) {
      if (Date.now() > end) throw error;
      await new Promise(resolve => setTimeout(resolve, 100));
    }
  }
}

/** The kinds named on the command line, or all. */
export function kindsFrom(args: readonly string[]): readonly ServerKind[] {
  const unknown = args.find(arg => !serverKinds.some(kind => kind === arg));
  if (unknown !== undefined) throw new Error(`${unknown}: not one of ${serverKinds.join(', ')}`);
  return args.length === 0 ? serverKinds : serverKinds.filter(kind => args.includes(kind));
}
