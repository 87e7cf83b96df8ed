/** Runs the client under the agents and the `fetch` functions of hosts, against a real server that requires mTLS. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createCertificateAuthority, startCluster } from '../../../servers/index.ts';
import { testFolder } from '../../../unit/audit/logs.ts';
import { loopback } from '../../../unit/node/loopback.ts';
import type { Job } from './program.ts';

// VS Code keeps the caller's agent for localhost and 127.0.0.1.
const ip = '127.0.0.2';
const [ours, system] = [createCertificateAuthority(), createCertificateAuthority('system CA')];

function issue(commonName: string, issuer = ours): Job['pairs'][0] {
  const { certificatePem, keyPem } = issuer.issue({
    commonName,
    ipAddresses: [ip],
    dnsNames: ['vault.test'],
  });
  return { cert: certificatePem, key: keyPem };
}

const agents = ['vscode-certificates-v1', 'vscode-certificates-v2', 'global-agent-3', 'global-agent'];
const rows = [
  ...[...agents, 'node-fetch-2', 'node-fetch-3', 'cross-fetch', 'undici'].map(
    host => [host, 'directly'] as const,
  ),
  ...agents.map(host => [host, 'through its proxy'] as const),
];

describe.each(['openbao-2.7.2', 'vault-2.0.1'] as const)('on %s', flavor => {
  test.each(rows)('a client under %s connects %s with its own certificates', async (host, route) => {
    const folder = testFolder();
    const file = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    const server = issue('server');
    await using cluster = await startCluster({
      flavor,
      timing: 'restore',
      extra: ({ apiPort, clusterPort }) => `listener "tcp" {
        address = "${ip}:${apiPort}"
        cluster_address = "${ip}:${clusterPort}"
        tls_cert_file = "${file('cert', server.cert)}"
        tls_key_file = "${file('key', server.key)}"
        tls_client_ca_file = "${file('ca', ours.caPem)}"
        tls_require_and_verify_client_cert = true
      }`,
    });
    const arrived: unknown[] = [];
    const respond: RequestListener = (request, response) => {
      arrived.push(request.url);
      response.setHeader('Content-Type', 'application/json').end('{"data":{}}');
    };
    const outsider = createServer(issue('outsider', system), respond).listen(0, ip);
    onTestFinished(() => void outsider.close());
    await once(outsider, 'listening');
    const tunnels = new Set<string>();
    const proxy = await loopback(respond);
    proxy.server.on('connect', ({ url = '' }, socket) => {
      tunnels.add(`https://${url}`);
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      // Under these agents, Node fails any request whose server responds to the handshake within the same tick.
      setTimeout(() => pipeline(socket, connect(Number(url.split(':')[1]), ip), socket, () => {}), 100);
    });
    // global-agent 3 sends its proxy's target as the server name, and Node rejects an IP address there.
    const name = host === 'global-agent-3' && route !== 'directly' ? 'vault.test' : ip;
    const job: Job = {
      libraries: import.meta.url,
      host,
      proxy: route === 'directly' ? undefined : proxy.origin,
      address: `https://${name}:${new URL(cluster.first.address).port}`,
      outsider: `https://${name}:${(outsider.address() as AddressInfo).port}`,
      socket: (await loopback(respond, { path: join(folder, 'socket') })).origin,
      ca: ours.caPem,
      hostCa: system.caPem,
      pairs: [issue('alice'), issue('bob')],
    };
    const outfile = join(folder, 'program.mjs');
    await build({
      entryPoints: [join(import.meta.dirname, 'program.ts')],
      alias: { '#platform': './src/node/platform.ts' },
      bundle: true,
      platform: 'node',
      target: 'node26',
      format: 'esm',
      outfile,
    });
    const env = {
      JOB: JSON.stringify(job),
      // This makes global-agent 3 log the options of each connection.
      ROARR_LOG: 'true',
      ...(!host.startsWith('vscode') && { NODE_EXTRA_CA_CERTS: file('system', system.caPem) }),
    };
    const { stdout } = await promisify(execFile)(process.execPath, [outfile], { env });

    expect(stdout.includes('PRIVATE KEY')).toBe(false);
    expect(JSON.parse(/^\{"names".*/m.exec(stdout)?.[0] ?? '')).toEqual({
      names: ['alice', 'bob'],
      brokenUpload: expect.stringContaining(
        /-fetch/.test(host) ? 'cannot upload a stream' : 'the disk failed',
      ),
      restore: 'ok',
      withoutTls: 'ok',
      withoutCa: 'ok',
      outsideCa: expect.stringContaining('not trusted'),
      socket: 'ok',
    });
    expect(arrived).toEqual(['/v1/without-tls', '/v1/without-ca', '/v1/socket']);
    expect([...tunnels]).toEqual(job.proxy ? [job.address, job.outsider] : []);
  });
});
