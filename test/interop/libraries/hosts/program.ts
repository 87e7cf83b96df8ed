/** Uses the client in a process whose network stack is the host's, and prints what happened. */
import http from 'node:http';
import https from 'node:https';
import { createRequire } from 'node:module';
import net from 'node:net';
import { buffer } from 'node:stream/consumers';
import tls from 'node:tls';
import { inspect } from 'node:util';
import { openSession, VaultClient } from '../../../../src/index.ts';
import { cert } from '../../../../src/session/methods/index.ts';

type Pair = { readonly cert: string; readonly key: string };

export interface Job {
  readonly libraries: string;
  readonly host: string;
  readonly proxy: string | undefined;
  readonly address: string;
  /** A server that only the host's CA covers. */
  readonly outsider: string;
  readonly socket: string;
  readonly ca: string;
  readonly hostCa: string;
  readonly pairs: readonly [Pair, Pair];
}

const job: Job = JSON.parse(process.env['JOB'] as string);
const { host, proxy, address, ca, pairs } = job;
const require = createRequire(job.libraries);

if (host.startsWith('global-agent')) {
  require(host).bootstrap();
  Reflect.get(globalThis, 'GLOBAL_AGENT').HTTP_PROXY = proxy;
} else if (host.startsWith('vscode')) {
  const vscode = require('@vscode/proxy-agent');
  const ignore = (): void => {};
  const params = {
    resolveProxy: async () => 'DIRECT',
    getProxyURL: () => proxy,
    getProxySupport: () => 'override',
    addCertificatesV1: () => host.endsWith('v1'),
    addCertificatesV2: () => host.endsWith('v2'),
    loadAdditionalCertificates: async () => [job.hostCa],
    log: { trace: ignore, debug: ignore, info: ignore, warn: ignore, error: ignore },
    getLogLevel: () => vscode.LogLevel.Off,
    proxyResolveTelemetry: ignore,
    isUseHostProxyEnabled: () => false,
    loadSystemCertificatesFromNode: () => false,
    env: {},
  };
  const { resolveProxyWithRequest } = vscode.createProxyResolver(params);
  for (const module of [http, https])
    Object.assign(module, vscode.createHttpPatch(params, module, resolveProxyWithRequest));
  Object.assign(net, vscode.createNetPatch(params, net));
  Object.assign(tls, vscode.createTlsPatch(params, tls));
}

function client(address: string, settings?: Partial<Pair> & { ca?: string }): VaultClient {
  if (!/fetch|undici/.test(host)) return new VaultClient({ address, tls: settings });
  const library = require(host);
  const pool =
    host === 'undici'
      ? { dispatcher: new library.Agent({ connect: settings }) }
      : { agent: new https.Agent({ ...settings }) };
  const send = library.fetch ?? library.default;
  return new VaultClient({ address, fetch: (url, init) => send(url, { ...init, ...pool }) });
}

const outcome = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'ok',
    error => inspect(error, { depth: 5 }),
  );

const vault = client(address, { ca, ...pairs[0] });
const { keys, root_token } = await vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
await vault.sys.unseal({ key: keys[0] as string });
const root = vault.withToken(root_token);
await root.read('sys/mounts');
await root.write('sys/auth/cert', { type: 'cert' });
await root.write('auth/cert/certs/web', { certificate: ca });
const names: unknown[] = [];
for (const pair of pairs) {
  const session = await openSession(client(address, { ca, ...pair }), cert());
  names.push((await session.vault.auth.token.lookupSelf()).meta?.['common_name']);
  await session.close();
}

await (await root.raft.snapshot()).cancel();
const snapshot = await buffer((await root.raft.snapshot()) as never);
async function* chunks(fails: boolean): AsyncGenerator<Uint8Array> {
  yield snapshot.subarray(0, 1000);
  if (fails) throw new Error('the disk failed');
  yield snapshot.subarray(1000);
}

const result = {
  names,
  brokenUpload: await outcome(root.raft.restore(() => chunks(true))),
  // The server verifies the snapshot's checksums, which covers both directions.
  restore: await outcome(root.raft.restore(/-fetch/.test(host) ? snapshot : () => chunks(false))),
  withoutTls: await outcome(client(job.outsider).read('without-tls')),
  withoutCa: await outcome(client(job.outsider, pairs[0]).read('without-ca')),
  outsideCa: await outcome(client(job.outsider, { ca }).read('outside-ca')),
  socket: await outcome(new VaultClient({ address: job.socket }).read('socket')),
};
// VS Code's telemetry has a timer that keeps the process alive.
process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit());
