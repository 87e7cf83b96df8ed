import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createFakeCluster, createFakeVault, type Fake } from '../../src/testing/index.ts';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { freePort, returnPort } from '../servers/free-port.ts';
import {
  type FlavorId,
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  serverAvailable,
  startCluster,
  unsealWith,
  waitUntil,
} from '../servers/index.ts';
import { installServer } from '../servers/install-server.ts';
import { postgresPlugin } from '../servers/postgres-plugin.ts';
import { createDoomedFolder, removeDoomedFolder } from '../servers/reaper.ts';
import { startPostgres } from '../servers/start-postgres.ts';
import { directories, startClouds } from '../support/logins/cloud-stand-ins.ts';
import { fullVault } from '../support/logins/plugin-server.ts';
import { proofsAt } from './proofs.ts';
import { type RawRequest, type RawResponse, rawFetch, rawRequest } from './raw-request.ts';
import type { ServerKind } from './scenario.ts';

/** The servers for one scenario, real or fake. */
export interface Running {
  /** The root token, empty while there is none. */
  readonly rootToken: string;
  /** Further variables for the scenario, such as the address of `postgres`. */
  readonly names?: ReadonlyMap<string, string>;
  send(node: number, request: RawRequest): Promise<RawResponse>;
  passTime(ms: number): Promise<void>;
  nowMs(): number;
  stop(): Promise<void>;
}

export interface Target {
  readonly name: string;
  readonly real: boolean;
  /** A fake's clock starts at `startMs`, or now. A real server ignores it. */
  start(flavor: FakeFlavor, kind: ServerKind, startMs?: number): Promise<Running>;
}

const realIds: Readonly<Record<FakeFlavor, FlavorId>> = {
  'openbao-2.7': 'openbao-2.7.2',
  'openbao-2.6': 'openbao-2.6.2',
  'vault-2.0': 'vault-2.0.1',
  'vault-1.21': 'vault-1.21.0',
};

export function realIdOf(flavor: FakeFlavor): FlavorId {
  return realIds[flavor];
}

/** The fake connects to no database or provider, so it is given the users that the stand-ins have. */
function surroundings(fake: Fake, kind: ServerKind, send: Running['send']): Pick<Running, 'names' | 'send'> {
  if (kind !== 'dev-full') return { names: new Map([['postgres', '127.0.0.1:0']]), send };
  return {
    names: proofsAt(fake.clock.now()),
    async send(node, request) {
      const response = await send(node, request);
      const mount = request.path.replace('sys/auth/', '');
      if (request.method === 'POST' && directories[mount]) fake.setDirectory(mount, directories[mount]);
      return response;
    },
  };
}

/** Each request through `fetch`, without a port. */
export const fakeInProcess: Target = {
  name: 'fake in process',
  real: false,
  async start(flavor, kind, startMs) {
    const { fake, urls, rootToken, fetch } = createFake(flavor, kind, startMs);
    return {
      ...timeOf(fake),
      rootToken,
      ...surroundings(fake, kind, (node, request) => rawFetch(fetch, urls[node - 1] ?? '', request)),
      stop: async () => await fake[Symbol.asyncDispose](),
    };
  },
};

/** The same fake behind ports of 127.0.0.1. */
export const fakeOverLoopback: Target = {
  name: 'fake over loopback',
  real: false,
  async start(flavor, kind, startMs) {
    const { fake, rootToken } = createFake(flavor, kind, startMs);
    const { urls } = await fake.listen();
    return {
      ...timeOf(fake),
      rootToken,
      ...surroundings(fake, kind, (node, request) => rawRequest(urls[node - 1] ?? '', request)),
      stop: async () => await fake[Symbol.asyncDispose](),
    };
  },
};

/** The real server that the flavor imitates, started for one scenario. */
export const realServer: Target = {
  name: 'real server',
  real: true,
  start(flavor, kind) {
    if (kind === 'dev-postgres') return startWithPostgres(flavor);
    if (kind === 'dev-full') return startWithClouds(flavor === 'vault-1.21' ? fullVault : realIdOf(flavor));
    return kind === 'dev' ? startDev(realIdOf(flavor)) : startRaft(flavor, kind);
  },
};

function createFake(
  flavor: FakeFlavor,
  kind: ServerKind,
  startMs: number = Date.now(),
): { fake: Fake; urls: readonly string[]; rootToken: string; fetch: typeof globalThis.fetch } {
  if (kind.startsWith('dev')) {
    const fake = createFakeVault({ flavor, rootToken: 'root', seed: 'fidelity', now: frozenClock(startMs) });
    return { fake, urls: [fake.url], rootToken: 'root', fetch: fake.fetch };
  }
  const fake = createFakeCluster({
    flavor,
    nodes: kind === 'raft' ? 1 : 3,
    seed: 'fidelity',
    now: frozenClock(startMs),
  });
  const urls = fake.nodes.map(node => node.url);
  const rootToken = kind === 'raft' ? '' : fake.initAndUnseal({ shares: 1, threshold: 1 }).rootToken;
  const [first] = fake.nodes;
  if (first === undefined) throw new Error('the fake has no node');
  return { fake, urls, rootToken, fetch: first.fetch };
}

/**
 * Time is frozen until the player advances it. It starts early in a second, so that a remaining TTL is never higher on
 * a real server, which rounds to seconds, than on the fake.
 */
function frozenClock(startMs: number): () => number {
  const ms = Math.floor(startMs / 1000) * 1000 + 100;
  return () => ms;
}

function timeOf(fake: Fake): Pick<Running, 'passTime' | 'nowMs'> {
  return {
    passTime: async ms => fake.clock.advance(ms),
    nowMs: () => fake.clock.now(),
  };
}

const realTime: Pick<Running, 'passTime' | 'nowMs'> = {
  passTime: async ms => await sleep(ms),
  nowMs: () => Date.now(),
};

async function startRaft(flavor: FakeFlavor, kind: ServerKind): Promise<Running> {
  const cluster = await startCluster({ flavor: realIdOf(flavor), nodes: kind === 'raft' ? 1 : 3 });
  try {
    const rootToken = kind === 'raft' ? '' : await formInOrder(cluster);
    return {
      ...realTime,
      rootToken,
      send: (node, request) => rawRequest(cluster.nodes[node - 1]?.address ?? '', request),
      stop: async () => await cluster.stop(),
    };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** Joins the nodes one at a time, so that the order of the peers is deterministic. */
async function formInOrder(cluster: ServerCluster): Promise<string> {
  const { first } = cluster;
  const { rootToken, keys } = await initAndUnseal({ ...cluster, nodes: [first] });
  const stabilize = async (time: string): Promise<void> => {
    const body = { server_stabilization_time: time };
    await plainRequest(first, 'POST', 'sys/storage/raft/autopilot/configuration', { token: rootToken, body });
  };
  await stabilize('0s');
  for (const [index, node] of cluster.nodes.entries()) {
    if (index === 0) continue;
    await plainRequest(node, 'POST', 'sys/storage/raft/join', { body: { leader_api_addr: first.address } });
    await unsealWith(node, keys);
    await waitUntil(`${node.id} is a voter`, async () => {
      const path = 'sys/storage/raft/autopilot/state';
      const { body } = await plainRequest(first, 'GET', path, { token: rootToken });
      const state = body?.['data'] as { healthy?: boolean; voters?: string[] } | undefined;
      return state?.healthy === true && state.voters?.length === index + 1;
    });
  }
  await stabilize('10s');
  return rootToken;
}

async function startWithPostgres(flavor: FakeFlavor): Promise<Running> {
  const plugin = await postgresPlugin(realIdOf(flavor));
  const [server, postgres] = await Promise.all([startDev(realIdOf(flavor), plugin?.extra), startPostgres()]);
  await plugin?.register(server.address, server.rootToken);
  return {
    ...server,
    names: new Map([['postgres', postgres.address]]),
    async stop() {
      // Sealing stops the plugin's process, which would outlive a killed server.
      await plainRequest(server, 'POST', 'sys/seal', { token: server.rootToken });
      await Promise.all([server.stop(), postgres.stop()]);
    },
  };
}

async function startWithClouds(id: FlavorId): Promise<Running> {
  await installServer(id);
  const clouds = await startClouds();
  const server = await startDev(id, undefined, clouds.env);
  return {
    ...server,
    names: proofsAt(Date.now()),
    stop: () => server.stop().finally(clouds[Symbol.asyncDispose]),
  };
}

async function startDev(
  id: FlavorId,
  config?: string,
  env?: object,
): Promise<Running & { readonly address: string }> {
  const available = serverAvailable(id);
  if (!available.ok) throw new Error(`${id} cannot be started: ${available.reason}`);
  const folder = createDoomedFolder();
  const port = await freePort();
  const address = `http://127.0.0.1:${port}`;
  const flags = [`-dev-listen-address=127.0.0.1:${port}`, '-dev-root-token-id=root', '-dev-no-store-token'];
  if (config !== undefined) {
    writeFileSync(join(folder, 'dev.hcl'), config);
    flags.push(`-config=${join(folder, 'dev.hcl')}`);
  }
  const child = spawn(available.path, ['server', '-dev', ...flags], {
    cwd: folder,
    env: { PATH: process.env['PATH'] ?? '', HOME: folder, ...env },
    stdio: 'ignore',
  });
  const ended = new Promise<void>(resolve => child.once('exit', () => resolve()));
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  const stop = async (): Promise<void> => {
    kill();
    await ended;
    process.removeListener('exit', kill);
    returnPort(port);
    removeDoomedFolder(folder);
  };
  try {
    await waitUntil(
      `${id} is ready`,
      async () => {
        if (child.exitCode !== null) throw new Error(`${id} exited unexpectedly`);
        // The server responds before `secret/` is mounted and the chosen root token exists.
        const { status } = await plainRequest({ address }, 'GET', 'secret/config', { token: 'root' });
        return status === 200;
      },
      { timeoutMs: 60_000, everyMs: 50 },
    );
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    ...realTime,
    address,
    rootToken: 'root',
    send: (_node, request) => rawRequest(address, request),
    stop,
  };
}
