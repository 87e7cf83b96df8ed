import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { type IncomingMessage, type RequestListener, request } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { beforeAll, describe, expect, test } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { createCertificateAuthority, initAndUnseal, startCluster } from '../../../servers/index.ts';
import { loopback } from '../../../unit/node/loopback.ts';
import { type Login, prepareService } from '../service.ts';
import type { Observed } from './observers.ts';
import type { Job } from './program.ts';

const tracers = ['opentelemetry', 'sentry'];
const mocks = ['nock-13', 'nock-14', 'nock-15', 'msw-2', 'msw-3'];

const { caPem: ca, issue } = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = issue();
let address: string;
let login: Login;
let program: string;

beforeAll(async () => {
  const cluster = await startCluster({ storage: 'inmem' });
  address = cluster.first.address;
  login = await prepareService(new VaultClient({ address, token: (await initAndUnseal(cluster)).rootToken }));
  return () => cluster.stop();
});

beforeAll(async () => {
  const folder = mkdtempSync(join(import.meta.dirname, '../node_modules/.program-'));
  program = join(folder, 'program.mjs');
  await build({
    entryPoints: [join(import.meta.dirname, 'program.ts')],
    outfile: program,
    bundle: true,
    external: ['@opentelemetry/*', '@sentry/*'],
    format: 'esm',
    platform: 'node',
    target: 'node26',
  });
  return () => rmSync(folder, { recursive: true });
});

/** Runs the program, with and without TLS, through a relay that notes what arrives at the real server. */
async function run(library: string, mode: Job['mode']): Promise<Observed & { arrived: IncomingMessage[] }> {
  const arrived: IncomingMessage[] = [];
  const relay: RequestListener = (incoming, response) => {
    const { method, url, headers } = incoming;
    if (url !== '/v1/sys/leader') arrived.push(incoming); // requested only while the library is off
    const outgoing = request(address + url, { method, headers }, upstream => {
      upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers));
    });
    incoming.pipe(outgoing).on('error', () => response.destroy());
  };
  const relays = [await loopback(relay), await loopback(relay, { tls: { cert, key } })];
  for (const { server } of relays) server.keepAliveTimeout = 0;
  const job: Job = { library, mode, ca, login, origins: relays.map(({ origin }) => origin) };
  const env = { JOB: JSON.stringify(job), OTEL_METRICS_EXPORTER: 'none', OTEL_LOGS_EXPORTER: 'none' };
  const { stdout } = await promisify(execFile)(process.execPath, [program], { env, timeout: 100_000 });
  return { ...JSON.parse(stdout.trim().split('\n').at(-1) ?? ''), arrived };
}

describe.each(['first', 'later'] as const)('a tracing or mocking library (started: %s)', mode => {
  test.each([...tracers, ...mocks, 'spies'])('%s sees every request and changes none', async library => {
    const { requests, exported, arrived } = await run(library, mode);
    const lines = arrived.map(({ method, url }) => `${method} ${url?.split('?')[0]}`);
    expect(requests.toSorted()).toEqual(lines.toSorted());
    expect(lines.filter(line => line.endsWith('/login'))).toHaveLength(2);

    const tokens = new Set(arrived.flatMap(({ headers }) => headers['x-vault-token'] ?? []));
    expect(tokens.size).toBe(3); // of two sessions, and of the request to a cloud
    for (const token of tokens) {
      await expect(new VaultClient({ address, token }).auth.token.lookupSelf()).rejects.toThrow(
        'permission denied',
      );
    }
    if (!tracers.includes(library)) return;
    for (const { headers, url } of arrived) expect(headers['traceparent'], url).toMatch(/^00-\w{32}-\w{16}-/);
    expect(exported).toContain('/v1/auth/approle/login');
    for (const secret of [...tokens, login.secretId]) expect(exported?.includes(secret)).toBe(false);
  });
});

test.each(mocks)('%s mocks all Vault requests of a service, including those at shutdown', async library => {
  const { requests, arrived } = await run(library, 'mocked');
  expect(arrived.map(({ url }) => url)).toEqual([]);
  expect(requests.filter(path => path.endsWith('/revoke-self'))).toHaveLength(2);
});
