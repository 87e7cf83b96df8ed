import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type CertificateAuthority, createCertificateAuthority } from './certificate-authority.ts';
import { serversFolder } from './flavors.ts';
import { freePort } from './free-port.ts';
import { condaCreate } from './install-from-conda.ts';
import { lockFolder } from './lock-folder.ts';
import { createDoomedFolder, removeDoomedFolder } from './reaper.ts';
import { StopPolling, waitUntil } from './wait-until.ts';

export interface Kubernetes {
  readonly address: string;
  /** Issued the server's certificate. The common name of a client certificate is its user. */
  readonly authority: CertificateAuthority;
  readonly folder: string;
  /** Sends a request as the administrator, and throws if it is rejected. A string is YAML. */
  admin(method: string, path: string, body?: object | string): Promise<string>;
  stop(): Promise<void>;
}

/** Starts etcd and a Kubernetes API server with RBAC, on loopback only. There is no node, so no pod runs. */
export async function startKubernetes(): Promise<Kubernetes> {
  const etcd = join(await install('etcd', '3.4.16'), 'etcd');
  const apiServer = join(await install('kubernetes-server', '1.34.3'), 'kube-apiserver');
  const folder = createDoomedFolder();
  const file = (name: string, content: string | object): string => {
    writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
    return join(folder, name);
  };
  const [clients, peers] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const port = await freePort();
  const address = `https://127.0.0.1:${port}`;
  const [authority, token] = [createCertificateAuthority(), randomUUID()];
  const { certificatePem, keyPem } = authority.issue();
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const signingKey = file('accounts.key', String(privateKey.export({ type: 'sec1', format: 'pem' })));

  // The reaper finds both processes by their configuration files.
  const servers = [
    start(etcd, {
      'config-file': file('etcd.json', {
        'data-dir': join(folder, 'etcd'),
        'listen-client-urls': clients,
        'advertise-client-urls': clients,
        'listen-peer-urls': peers,
        'initial-advertise-peer-urls': peers,
        'initial-cluster': `default=${peers}`,
      }),
    }),
    start(apiServer, {
      'authorization-config': file('authorization.json', {
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'AuthorizationConfiguration',
        authorizers: [{ type: 'RBAC', name: 'rbac' }],
      }),
      'etcd-servers': clients,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': String(port),
      'endpoint-reconciler-type': 'none',
      'tls-cert-file': file('server.crt', certificatePem),
      'tls-private-key-file': file('server.key', keyPem),
      'client-ca-file': file('ca.crt', authority.caPem),
      'token-auth-file': file('tokens.csv', `${token},admin,1,system:masters`),
      'service-account-key-file': signingKey,
      'service-account-signing-key-file': signingKey,
      'service-account-issuer': address,
      'service-cluster-ip-range': '10.0.0.0/24',
    }),
  ];
  const admin: Kubernetes['admin'] = async (method, path, body) => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/yaml' };
    const sent = request(address + path, { method, headers, ca: authority.caPem });
    const [response] = await once(
      sent.end(typeof body === 'object' ? JSON.stringify(body) : body),
      'response',
    );
    const responseText = await text(response);
    if (response.statusCode >= 300)
      throw new Error(`${method} ${path}: ${response.statusCode} ${responseText}`);
    return responseText;
  };
  const isReady = (): Promise<string> => {
    for (const server of servers) server.expectAlive();
    return admin('GET', '/readyz');
  };
  await waitUntil('the API server is ready', isReady, { everyMs: 500, timeoutMs: 170_000 });
  const stop = async (): Promise<void> => {
    await Promise.all(servers.map(server => server.stop()));
    removeDoomedFolder(folder);
  };
  return { address, authority, folder, admin, stop };
}

/** Returns the folder with the programs. */
async function install(name: string, version: string): Promise<string> {
  const prefix = join(serversFolder, `${name}-${version}`);
  const unlock = await lockFolder(`${prefix}.lock`, () => {});
  try {
    if (!existsSync(join(prefix, 'bin'))) await condaCreate(prefix, name, version);
  } finally {
    unlock();
  }
  return join(prefix, 'bin');
}

function start(binary: string, flags: Readonly<Record<string, string>>) {
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(binary, args, { env: {}, stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'exit');
  let log = '';
  child.stderr.on('data', piece => {
    log = (log + piece).slice(-2000);
  });
  return {
    expectAlive() {
      if (child.exitCode !== null) throw new StopPolling(`${binary} has ended: ${log}`);
    },
    async stop() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
