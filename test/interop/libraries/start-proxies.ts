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

interface Program {
  readonly config: (host: string) => string;
  readonly command: (file: string) => readonly string[];
  readonly reloadSignal: 'HUP' | 'USR2';
  readonly reloadLog: RegExp;
}

/** @param change - Changes the documented configuration. */
export function startNginx(
  cluster: ServerCluster,
  change = (text: string): string => text,
): Promise<RunningProxy> {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    name => `${name}_temp_path ${name};`,
  );
  return start(cluster, {
    config: host => `daemon off; pid ${host}.pid; error_log stderr notice; events {}
      http { access_log off; ${folders.join(' ')} ${change(documented('nginx', cluster, host))} }`,
    command: file => ['nginx', '-e', 'stderr', '-p', cluster.folder, '-c', file],
    reloadSignal: 'HUP',
    reloadLog: /gracefully shutting down/,
  });
}

/** @param change - Changes the documented configuration. */
export function startHaproxy(
  cluster: ServerCluster,
  mode: 'tcp' | 'http',
  change = (text: string): string => text,
): Promise<RunningProxy> {
  return start(cluster, {
    config: host =>
      `global\n  maxconn 200\n${change(documented('haproxy', cluster, host)).replace('mode http', `mode ${mode}`)}`,
    command: file => ['haproxy', '-W', '-db', '-f', file],
    reloadSignal: 'USR2',
    reloadLog: /Proxy vault stopped/,
  });
}

export function startBaoProxy(cluster: ServerCluster, balancer: RunningProxy): Promise<RunningProxy> {
  return startAgent(cluster, balancer, 'openbao-2.7.2', 'proxy');
}

/** Starts the `agent` or `proxy` command of a server's binary, in front of a load balancer. */
export function startAgent(
  cluster: ServerCluster,
  balancer: RunningProxy,
  flavor: FlavorId,
  command: 'agent' | 'proxy',
): Promise<RunningProxy> {
  const binary = serverAvailable(flavor);
  if (!binary.ok) throw new Error(binary.reason);
  return start(cluster, {
    config: host =>
      documented('hcl', cluster, new URL(balancer.address).host).replace('127.0.0.1:8100', host),
    command: file => [binary.path, command, `-config=${file}`],
    reloadSignal: 'HUP',
    reloadLog: /reload triggered/,
  });
}

/** Returns the manual's first configuration in this language, on the whole page or after a heading. */
export function documentedConfig(language: string, heading = ''): string {
  const page = readFileSync(new URL('../../../docs/failover.md', import.meta.url), 'utf8');
  const block = page.slice(page.indexOf(heading)).split(`\`\`\`${language}\n`)[1]?.split('```')[0];
  if (block === undefined) throw new Error(`docs/failover.md has no ${language} block`);
  return block;
}

function documented(language: string, { nodes }: ServerCluster, balancer: string): string {
  return documentedConfig(language).replaceAll(/10\.0\.0\.(\d):8200/g, (_, number) =>
    number === '9' ? balancer : new URL(nodes[number - 1]?.address ?? '').host,
  );
}

/** Sends the program each signal that it reads, and stops it when the input ends, also if the test is killed. */
const supervisor = '"$@" & while read signal; do kill -s "$signal" $!; done; kill $!; wait';

async function start({ folder }: ServerCluster, program: Program): Promise<RunningProxy> {
  const port = await freePort();
  const address = `http://127.0.0.1:${port}`;
  const file = join(folder, `proxy-${port}.conf`);
  writeFileSync(file, program.config(`127.0.0.1:${port}`));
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
      log = '';
      child.stdin.write(`${program.reloadSignal}\n`);
      await waitUntil(`the log says ${program.reloadLog}`, () => program.reloadLog.test(log));
    },
    [Symbol.asyncDispose]: stop,
  };
}
