/** The servers, gateways and files that the rows name. Each process starts when the first row needs it. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import {
  type Flavor,
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  type StartOptions,
  startCluster,
  waitUntil,
} from '../../../servers/index.ts';
import type { PlainResponse } from '../../../servers/plain-request.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../../servers/reaper.ts';
import { freeHost, type GatewayName, type GatewayState, startGateway } from '../start-gateway.ts';
import { startAgent, startHaproxy } from '../start-proxies.ts';
import type { Shell } from './operations.ts';
import { startStandIns } from './stand-ins.ts';
import { startSsh } from './start-ssh.ts';

export interface Server {
  readonly cluster: ServerCluster;
  readonly token: string;
  /** Sends a request with the root token directly to the first node. */
  request(method: string, path: string, body?: object): Promise<PlainResponse>;
}

/** Returns the environment that a row describes, and the server on which its operations must take effect. */
export type Testbed = (assignments: string) => Promise<{ server: Server; shell: Shell }>;

type Defer = (stop: () => unknown) => void;

/** The server's TLS listeners: the certificate that each sends, and its key. */
const listeners = {
  tls: ['server-chain.pem', 'server.key'],
  mtls: ['server-chain.pem', 'server.key'],
  leafOnly: ['server.pem', 'server.key'],
  named: ['named.pem', 'named.key'],
  selfSigned: ['self-signed.pem', 'self-signed.key'],
  expired: ['expired.pem', 'expired.key'],
} as const;

export async function startTestbed(flavor: Flavor, defer: Defer): Promise<Testbed> {
  const cwd = createDoomedFolder();
  defer(() => removeDoomedFolder(cwd));
  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
  execFileSync('sh', [join(import.meta.dirname, 'certificates.sh')], { cwd, stdio: 'pipe' });
  const entryPoints = [join(import.meta.dirname, 'program.ts')];
  buildSync({
    entryPoints,
    outfile: join(cwd, 'program.mjs'),
    bundle: true,
    format: 'esm',
    platform: 'node',
  });

  const values: Record<string, string> = { PWD: cwd, dead: await freeHost(), socket: `unix://${cwd}/socket` };
  let extra = `listener "unix" { address = "${cwd}/socket" }\n`;
  for (const [name, [certificate, key]] of Object.entries(listeners)) {
    const host = await freeHost();
    values[name] = `https://${host}`;
    extra += `listener "tcp" {
      address = "${host}"
      cluster_address = "${await freeHost()}"
      tls_cert_file = "${cwd}/${certificate}"
      tls_key_file = "${cwd}/${key}"
      tls_client_ca_file = "${cwd}/root.pem"
      tls_require_and_verify_client_cert = ${name === 'mtls'}
    }\n`;
  }
  const single = await startServer({ flavor: flavor.id, extra }, defer);
  writeTokenFiles(cwd, single.token);
  const plain = single.cluster.first.address;
  const certificate = { cert: read('server-chain.pem'), key: read('server.key') };
  Object.assign(
    values,
    { plain },
    await startStandIns({ plain, tls: values['tls'] as string, certificate }, defer),
  );

  const started = new Map<string, Promise<unknown>>();
  const once = <T>(name: string, start: () => Promise<T>): Promise<T> => {
    if (!started.has(name)) started.set(name, start());
    return started.get(name) as Promise<T>;
  };
  const use = <T extends AsyncDisposable>(program: T): T => {
    defer(() => program[Symbol.asyncDispose]());
    return program;
  };
  const lookUp = async (reference: string, { cluster, token }: Server): Promise<string | undefined> => {
    const [name = '', part] = reference.split('.');
    if (name === 'token') return token;
    if (name === 'standby') return cluster.node('node2').address;
    if (name === 'roundRobin')
      return (await once(name, () => startHaproxy(cluster, 'http').then(use))).address;
    if (name === 'agent') return use(await startAgent(cluster, cluster.first, flavor.id, 'proxy')).address;
    if (name === 'ssh') {
      const permitted = [plain, values['tls'], values['proxy']?.replace('127.0.0.1', 'localhost')];
      return await once(name, () =>
        startSsh(
          permitted.map(url => new URL(url as string).host),
          defer,
        ),
      );
    }
    if (part === undefined) return values[name];
    if (part === 'port') return values[name]?.split(':').at(-1);
    const gateway = await once(name, () => startGateway(cluster, name as GatewayName).then(use));
    return gateway.addresses[part as GatewayState];
  };
  const serverOf = async (assignments: string): Promise<Server> => {
    if (/\$(standby|roundRobin)/.test(assignments))
      return await once('cluster', () => startServer({ flavor: flavor.id, nodes: 3 }, defer));
    const hasNamespace = flavor.product === 'openbao' && /NAMESPACE=team$/i.test(assignments);
    return hasNamespace ? await once('team', () => addNamespace(single, 'team')) : single;
  };

  return async assignments => {
    const server = await serverOf(assignments);
    const prefix = flavor.product === 'openbao' && !assignments.includes('BAO_') ? 'BAO_' : 'VAULT_';
    const env: NodeJS.ProcessEnv = { HOME: cwd, PATH: process.env['PATH'] };
    const flags: string[] = [];
    for (const assignment of `VAULT_ADDR=$plain VAULT_TOKEN=$token ${assignments}`.split(' ')) {
      let [name = '', value = ''] = assignment.split(/=(.*)/);
      for (const [reference] of value.matchAll(/\$[\w.]+/g)) {
        const found = await lookUp(reference.slice(1), server);
        if (found === undefined) throw new Error(`the testbed has no ${reference}`);
        value = value.replace(reference, found);
      }
      if (name.startsWith('-')) flags.push(`${name}=${value}`);
      else env[name.replace('VAULT_', prefix)] = value.startsWith('<') ? read(value.slice(1)) : value;
    }
    return { server, shell: { cwd, env, flags } };
  };
}

function writeTokenFiles(folder: string, token: string): void {
  mkdirSync(join(folder, 'logged-in'));
  writeFileSync(join(folder, 'logged-in/.vault-token'), `${token}\n`);
  writeFileSync(join(folder, 'helper'), '#!/bin/sh\nprintf %s "$(cat logged-in/.vault-token)"', {
    mode: 0o700,
  });
  writeFileSync(join(folder, 'helper.hcl'), `token_helper = "${folder}/helper"`);
}

async function startServer(options: StartOptions, defer: Defer): Promise<Server> {
  const cluster = await startCluster(options);
  defer(() => cluster.stop());
  const { rootToken: token } = await initAndUnseal(cluster);
  const server = await seed({
    cluster,
    token,
    request: (method, path, body) => plainRequest(cluster.first, method, path, { token, body }),
  });
  // OpenBao's standbys serve reads themselves, and set up a new mount later than the leader.
  for (const node of cluster.nodes)
    await waitUntil(
      `${node.id} serves the secret`,
      async () => (await plainRequest(node, 'GET', 'secret/data/greeting', { token })).status === 200,
    );
  return server;
}

async function addNamespace(server: Server, name: string): Promise<Server> {
  await server.request('POST', `sys/namespaces/${name}`);
  return await seed({
    ...server,
    request: (method, path, body) => server.request(method, `${name}/${path}`, body),
  });
}

async function seed(server: Server): Promise<Server> {
  const writes = {
    'sys/mounts/secret': { type: 'kv-v2' },
    'sys/mounts/plain': { type: 'kv' },
    'sys/auth/approle': { type: 'approle' },
    'auth/approle/role/app': { role_id: 'app' },
    'auth/approle/role/app/custom-secret-id': { secret_id: 'sesame' },
    'secret/data/greeting': { data: { text: 'good-morning' } },
  };
  // A new KV v2 mount rejects writes for a moment.
  for (const [path, body] of Object.entries(writes))
    await waitUntil(
      `${path} is written`,
      async () => (await server.request('POST', path, body)).status < 300,
    );
  return server;
}
