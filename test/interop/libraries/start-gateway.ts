/** Starts real gateways in front of one server. Each serves every state at once, on a port of its own. */
import { mkdtempSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../servers/free-port.ts';
import type { ServerCluster } from '../../servers/index.ts';
import { condaPrograms } from '../../servers/install-from-conda.ts';
import { nginxProgram, type Program, startProxy } from './start-proxies.ts';

export type GatewayName = 'Caddy' | 'Traefik' | 'nginx' | 'HAProxy';
export type GatewayState = 'healthy' | 'withPrefix' | 'withoutRoute' | 'deadBackend';

export interface Gateway extends AsyncDisposable {
  readonly addresses: Readonly<Record<GatewayState, string>>;
}

/** The gateway listens on `host`, and sends the paths under `prefix` to `backend`, without the prefix. */
interface Route {
  readonly host: string;
  readonly prefix: string;
  readonly backend: string;
}

const programs: Record<GatewayName, (routes: readonly Route[], folder: string) => Promise<Program>> = {
  async Caddy(routes) {
    const binary = join(await condaPrograms('caddy', '2.11.2'), 'caddy');
    const sites = routes.map(
      ({ host, prefix, backend }) => `http://${host} {
        handle_path ${prefix}/* {
          reverse_proxy ${backend}
        }
      }`,
    );
    return {
      config: () => `{\nadmin off\nauto_https off\ndefault_bind 127.0.0.1\n}\n${sites.join('\n')}\n`,
      command: file => [binary, 'run', '--adapter', 'caddyfile', '--config', file],
    };
  },
  Traefik: (routes, folder) => traefikProgram(routes, mkdtempSync(join(folder, 'traefik-'))),
  async nginx(routes, folder) {
    const servers = routes.map(
      ({ host, prefix, backend }) =>
        `server { listen ${host}; root /nonexistent; location ${prefix}/ { proxy_pass http://${backend}/; } }`,
    );
    return nginxProgram(folder, () => servers.join('\n'));
  },
  async HAProxy(routes) {
    const sections = routes.map(
      ({ host, prefix, backend }, index) => `frontend in${index}
        bind ${host}
        use_backend out${index} if { path_beg ${prefix}/ }
      backend out${index}
        http-request replace-path ^${prefix}(/.*) \\1
        server vault ${backend}`,
    );
    const defaults = 'mode http\nretries 0\ntimeout connect 5s\ntimeout client 1m\ntimeout server 1m';
    return {
      config: () => `global\nmaxconn 200\ndefaults\n${defaults}\n${sections.join('\n')}\n`,
      command: file => ['haproxy', '-db', '-f', file],
    };
  },
};

export async function startGateway(cluster: ServerCluster, name: GatewayName): Promise<Gateway> {
  const backend = new URL(cluster.first.address).host;
  const healthy = { host: await freeHost(), prefix: '', backend };
  const prefixed = { host: await freeHost(), prefix: '/vault', backend };
  const dead = { host: await freeHost(), prefix: '', backend: await freeHost() };
  const program = await programs[name]([healthy, prefixed, dead], cluster.folder);
  return {
    ...(await startProxy(cluster, program, healthy.host)),
    addresses: {
      healthy: `http://${healthy.host}`,
      withPrefix: `http://${prefixed.host}/vault`,
      withoutRoute: `http://${prefixed.host}`,
      deadBackend: `http://${dead.host}`,
    },
  };
}

/** Starts a Traefik whose only route can be removed, as its Docker provider does while a container restarts. */
export async function startTraefik(
  cluster: ServerCluster,
): Promise<AsyncDisposable & { readonly address: string; setRoute(present: boolean): void }> {
  const route = { host: await freeHost(), prefix: '', backend: new URL(cluster.first.address).host };
  const folder = mkdtempSync(join(cluster.folder, 'traefik-'));
  return {
    ...(await startProxy(cluster, await traefikProgram([route], folder), route.host)),
    setRoute: present => writeTraefikRoutes([present ? route : { ...route, prefix: '/other' }], folder),
  };
}

async function traefikProgram(routes: readonly Route[], folder: string): Promise<Program> {
  const binary = join(await condaPrograms('traefik', '3.7.1'), 'traefik');
  writeTraefikRoutes(routes, folder);
  return {
    config: () => '',
    command: () => [
      binary,
      '--global.checkNewVersion=false',
      '--global.sendAnonymousUsage=false',
      `--providers.file.directory=${folder}`,
      '--providers.providersThrottleDuration=10ms',
      ...routes.flatMap(({ host }, index) => [
        `--entryPoints.r${index}.address=${host}`,
        `--entryPoints.r${index}.transport.lifeCycle.graceTimeOut=10ms`,
      ]),
    ],
  };
}

function writeTraefikRoutes(routes: readonly Route[], folder: string): void {
  const tables = routes.map(
    ({ prefix, backend }, index) => `[http.routers.r${index}]
      entryPoints = ["r${index}"]
      rule = "PathPrefix(\`${prefix}/\`)"
      service = "r${index}"
      middlewares = [${prefix === '' ? '' : `"r${index}"`}]
    [http.middlewares.r${index}.stripPrefix]
      prefixes = ["${prefix}/"]
    [[http.services.r${index}.loadBalancer.servers]]
      url = "http://${backend}"`,
  );
  writeFileSync(join(folder, 'next'), tables.join('\n'));
  renameSync(join(folder, 'next'), join(folder, 'routes.toml'));
}

export async function freeHost(): Promise<string> {
  return `127.0.0.1:${await freePort()}`;
}
