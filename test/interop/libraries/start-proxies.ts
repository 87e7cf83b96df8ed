/** Starts real proxies on loopback, with the configurations of docs/failover.md. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../servers/free-port.ts';
import {
  type FlavorId,
  plainRequest,
  type ServerCluster,
  serverAvailable,
  waitUntil,
} from '../../servers/index.ts';
import { StopPolling } from '../../servers/wait-until.ts';

export interface RunningProxy extends AsyncDisposable {
  readonly address: string;
  /** Resolves when the proxy has logged that it reloads. */
  reload(): Promise<void>;
}

export interface Program {
  readonly config: (host: string) => string;
  readonly command: (file: string) => readonly string[];
  readonly reload?: { readonly signal: 'HUP' | 'USR2'; readonly log: RegExp };
}

/** @param change - Changes the documented configuration. */
export function startNginx(
  cluster: ServerCluster,
  change = (text: string): string => text,
): Promise<RunningProxy> {
  return startProxy(
    cluster,
    nginxProgram(cluster.folder, host => change(documented('nginx', cluster, host))),
  );
}

/** @param http - Returns the contents of the `http` block. */
export function nginxProgram(folder: string, http: (host: string) => string): Program {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    name => `${name}_temp_path ${name};`,
  );
  return {
    config: host => `daemon off; pid ${host}.pid; error_log stderr notice; events {}
      http { access_log off; ${folders.join(' ')} ${http(host)} }`,
    command: file => ['nginx', '-e', 'stderr', '-p', folder, '-c', file],
    reload: { signal: 'HUP', log: /gracefully shutting down/ },
  };
}

/** @param change - Changes the documented configuration. */
export function startHaproxy(
  cluster: ServerCluster,
  mode: 'tcp' | 'http',
  change = (text: string): string => text,
): Promise<RunningProxy> {
  return startProxy(cluster, {
    config: host =>
      `global\n  maxconn 200\n${change(documented('haproxy', cluster, host)).replace('mode http', `mode ${mode}`)}`,
    command: file => ['haproxy', '-W', '-db', '-f', file],
    reload: { signal: 'USR2', log: /Proxy vault stopped/ },
  });
}

export function startBaoProxy(cluster: ServerCluster, balancer: RunningProxy): Promise<RunningProxy> {
  return startAgent(cluster, balancer, 'openbao-2.7.2', 'proxy');
}

/** Starts the `agent` or `proxy` command of a server's binary, in front of a load balancer. */
export function startAgent(
  cluster: ServerCluster,
  balancer: Pick<RunningProxy, 'address'>,
  flavor: FlavorId,
  command: 'agent' | 'proxy',
): Promise<RunningProxy> {
  const binary = serverAvailable(flavor);
  if (!binary.ok) throw new Error(binary.reason);
  return startProxy(cluster, {
    config: host =>
      documented('hcl', cluster, new URL(balancer.address).host).replace('127.0.0.1:8100', host),
    command: file => [binary.path, command, `-config=${file}`],
    reload: { signal: 'HUP', log: /reload triggered/ },
  });
}

/** Returns the manual's configuration in this language. */
export function documentedConfig(language: string): string {
  const page = readFileSync(new URL('../../../docs/failover.md', import.meta.url), 'utf8');
  const block = page.split(`\`\`\`${language}\n`)[1]?.split('```')[0];
  if (block === undefined) throw new Error(`docs/failover.md has no ${language} block`);
  return block;
}

function documented(language: string, { nodes }: ServerCluster, balancer: string): string {
  return documentedConfig(language).replaceAll(/10\.0\.0\.(\d):8200/g, (_, number) =>
    number === '9' ? balancer : new URL(nodes[number - 1]?.address ?? '').host,
  );
}

/** Sends the program each signal that it reads, and stops it when the input ends, also if the test is killed. */
export const supervisor = '"$@" & while read signal; do kill -s "$signal" $!; done; kill $!; wait';

/** Resolves when the program forwards requests for `host`, which is a free port by default. */
export async function startProxy(
  { folder }: ServerCluster,
  program: Program,
  host?: string,
): Promise<RunningProxy> {
  host ??= `127.0.0.1:${await freePort()}`;
  const address = `http://${host}`;
  const file = join(folder, `proxy-${new URL(address).port}.conf`);
  writeFileSync(file, program.config(host));
  const env = { PATH: `${process.env['PATH']}:/usr/sbin`, HOME: folder };
  const child = spawn('sh', ['-c', supervisor, 'sh', ...program.command(file)], { env });
  const exited = once(child, 'exit');
  let log = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', text => {
      log += text;
    });
  const stop = async (): Promise<void> => {
    child.stdin.end();
    await exited;
  };
  try {
    await waitUntil('the proxy responds', async () => {
      if (/^sh: .*not found/.test(log)) throw new StopPolling('it is not installed');
      return (await plainRequest({ address, caPem: undefined }, 'GET', 'sys/seal-status')).status === 200;
    });
  } catch (cause) {
    await stop();
    throw new Error(`${program.command(file)[0]} did not start:\n${log}`, { cause });
  }
  return {
    address,
    async reload() {
      const { reload } = program;
      if (reload === undefined) throw new Error('this proxy has no signal to reload');
      log = '';
      child.stdin.write(`${reload.signal}\n`);
      await waitUntil(`the log says ${reload.log}`, () => reload.log.test(log));
    },
    [Symbol.asyncDispose]: stop,
  };
}
