/** Runs a job on the built package under `dd-trace`. The job imports no module of Node, as that would hide a gap. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, type RequestListener, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { beforeAll, describe, expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createCertificateAuthority, initAndUnseal, startCluster } from '../../servers/index.ts';
import { loopback } from '../../unit/node/loopback.ts';
import { type Login, prepareService } from './service.ts';

const password = 'a-password-that-no-span-may-contain';
const imports = `
  import { appRole, openSession, VaultClient } from '@org/vault-lifecycle';
  import { nodeTransport } from '@org/vault-lifecycle/node';`;
const requires = `
  const { appRole, openSession, VaultClient } = require('@org/vault-lifecycle');
  const { nodeTransport } = require('@org/vault-lifecycle/node');`;
const init = `require('dd-trace').init();`;

/** @param afterConnecting - Code that runs when the clients already have open connections. */
const job = (afterConnecting = ''): string => `
  (async () => {
    const { origins, ca, login } = JSON.parse(process.env.JOB);
    const transport = nodeTransport({ tls: { ca } });
    const clients = origins.map(address => new VaultClient({ address, transport }));
    for (const vault of clients) await vault.sys.sealStatus();
    ${afterConnecting}
    for (const vault of clients) {
      const session = await openSession(vault, appRole(login));
      await session.vault.kv('secret').write('job', { password: '${password}' });
      await session.vault.kv('secret').get('job');
      await session.vault.read('denied').catch(() => {});
      await session.close();
    }
  })();`;

const programs: Readonly<Record<string, string>> = {
  'job.mjs': imports + job(),
  'job.cjs': requires + job(),
  'init-first.cjs': init + requires + job(),
  'init-later.cjs': `require('dd-trace');${requires}${job(init)}`,
};

const { caPem: ca, issue } = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = issue();
let address: string;
let login: Login;
let folder: string;

beforeAll(async () => {
  const cluster = await startCluster({ storage: 'inmem' });
  address = cluster.first.address;
  login = await prepareService(new VaultClient({ address, token: (await initAndUnseal(cluster)).rootToken }));
  return () => cluster.stop();
});

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'datadog-'));
  mkdirSync(join(folder, 'node_modules/@org'), { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../..'), join(folder, 'node_modules/@org/vault-lifecycle'));
  symlinkSync(join(import.meta.dirname, 'node_modules/dd-trace'), join(folder, 'node_modules/dd-trace'));
  for (const [name, source] of Object.entries(programs)) writeFileSync(join(folder, name), source);
  const bundle = { entryPoints: [join(folder, 'job.mjs')], bundle: true, platform: 'node' as const };
  await build({ ...bundle, format: 'esm', outfile: join(folder, 'bundle.mjs') });
  await build({ ...bundle, format: 'cjs', outfile: join(folder, 'bundle.cjs') });
  return () => rmSync(folder, { recursive: true });
});

interface Traced {
  readonly arrived: readonly IncomingMessage[];
  /** All that the tracer sent to its agent. It is MessagePack, which stores strings as they are. */
  readonly exported: string;
}

/** Runs the job, with and without TLS, through a relay that notes what arrives at the real server. */
async function run(node: string, command: string): Promise<Traced> {
  const arrived: IncomingMessage[] = [];
  const relay: RequestListener = (incoming, response) => {
    const { method, url, headers } = incoming;
    if (url !== '/v1/sys/seal-status') arrived.push(incoming); // The tracer may start after this request.
    const outgoing = request(address + url, { method, headers }, upstream => {
      upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers));
    });
    incoming.pipe(outgoing).on('error', () => response.destroy());
  };
  const relays = [await loopback(relay), await loopback(relay, { tls: { cert, key } })];
  let exported = '';
  const agent = await loopback(async (incoming, response) => {
    const body = await buffer(incoming);
    exported += body.toString('latin1');
    response.end('{}');
  });
  const env = {
    JOB: JSON.stringify({ origins: relays.map(({ origin }) => origin), ca, login }),
    DD_TRACE_AGENT_URL: agent.origin,
    // The tracer must contact nothing but that agent.
    DD_INSTRUMENTATION_TELEMETRY_ENABLED: 'false',
    DD_REMOTE_CONFIGURATION_ENABLED: 'false',
    DD_CRASHTRACKING_ENABLED: 'false',
    DD_RUNTIME_METRICS_ENABLED: 'false',
    DD_FEATURE_FLAGS_ENABLED: 'false',
  };
  await promisify(execFile)(node, command.split(' '), { cwd: folder, env, timeout: 100_000 });
  return { arrived, exported };
}

function expectSpansWithoutSecrets({ arrived, exported }: Traced): void {
  const paths = [...exported.matchAll(/https?:\/\/127\.0\.0\.1:\d+(\/v1\/[\w/-]+)/g)].map(([, path]) => path);
  expect(paths.filter(path => path !== '/v1/sys/seal-status').toSorted()).toEqual(
    arrived.map(({ url }) => url?.split('?')[0]).toSorted(),
  );
  for (const { headers, url } of arrived) expect(headers['traceparent'], url).toMatch(/^00-\w{32}-\w{16}-/);
  const tokens = new Set(arrived.flatMap(({ headers }) => headers['x-vault-token'] ?? []));
  expect(tokens.size).toBe(2);
  for (const secret of [...tokens, login.secretId, password]) expect(exported.includes(secret)).toBe(false);
}

const commands = [
  '--import dd-trace/initialize.mjs job.mjs',
  '--import dd-trace/register.js -r dd-trace/init job.mjs',
  '-r dd-trace/init job.cjs',
  'init-first.cjs',
  'init-later.cjs',
  '--import dd-trace/initialize.mjs bundle.mjs',
  '-r dd-trace/init bundle.cjs',
];

describe.each(commands)('dd-trace records every request and no secret under node %s', command => {
  test('every request has a span, without secrets', async () => {
    expectSpansWithoutSecrets(await run(process.execPath, command));
  });
});
