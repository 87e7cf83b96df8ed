/**
 * Measures heap growth with real sockets. Three servers in a child process cut connections, let requests hang, and
 * close and reopen their ports, while 50 readers read. Prints the idle heap size after each round, and the open
 * handles, as JSON. Run it with `--expose-gc`; the first argument is the number of rounds.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { openSession, VaultClient } from '../../../src/index.ts';
import './no-optimizer.ts';

export interface SocketGrowth {
  /** Kibibytes after each round. */
  readonly heapKib: readonly number[];
  readonly reads: number;
  readonly failed: number;
  /** Open handles of each kind at the end. */
  readonly open: Readonly<Record<string, number>>;
}

if (process.argv[2] === 'serve') await serve();
else await measure(Number(process.argv[2] ?? 10));

async function measure(rounds: number): Promise<void> {
  const collect = (globalThis as { gc?: () => void }).gc;
  if (collect === undefined) throw new Error('run with --expose-gc');
  const child: ChildProcess = fork(fileURLToPath(import.meta.url), ['serve']);
  const [ports] = (await once(child, 'message')) as [number[]];
  const [address = '', ...nodes] = ports.map(port => `http://127.0.0.1:${port}`);
  const vault = new VaultClient({ address, nodes, timeoutMs: 300, retry: { attempts: 3, baseDelayMs: 5 } });
  const session = await openSession(vault, {
    name: 'constant',
    login: async () => ({ client_token: 's.token', lease_duration: 3600, renewable: true, given: true }),
  });
  const heapKib: number[] = [];
  let reads = 0;
  let failed = 0;
  for (let round = 0; round < rounds; round++) {
    let left = 1500;
    const reader = async (): Promise<void> => {
      while (left-- > 0) {
        const reading = session.vault.kv('secret').read('app', { signal: AbortSignal.timeout(1000) });
        await reading.then(
          () => reads++,
          () => failed++,
        );
      }
    };
    await Promise.all(Array.from({ length: 50 }, reader));
    await new Promise(resolve => setTimeout(resolve, 1100)); // the signals' own timers end
    collect();
    collect();
    heapKib.push(Math.round(process.memoryUsage().heapUsed / 1024));
  }
  const open: Record<string, number> = {};
  for (const kind of process.getActiveResourcesInfo()) open[kind] = (open[kind] ?? 0) + 1;
  const growth: SocketGrowth = { heapKib, reads, failed, open };
  console.log(JSON.stringify(growth));
  child.kill();
  process.exit();
}

/** Injects faults in a fixed rotation, so that every run is the same. */
async function serve(): Promise<void> {
  const metadata = { version: 1, created_time: '', deletion_time: '', destroyed: false };
  const body = JSON.stringify({ data: { data: { password: 'x' }, metadata } });
  let turn = 0;
  const start = async (port: number): Promise<Server> => {
    const server = createServer((request, response) => {
      turn++;
      if (turn % 101 === 0) request.socket.destroy();
      else if (turn % 503 === 0)
        return; // never responds
      else if (turn % 61 === 0) response.writeHead(503).end('{"errors":["Vault is sealed"]}');
      else if (turn % 67 === 0) {
        response.writeHead(200, { 'Content-Type': 'application/json', 'Content-Length': body.length });
        response.write(body.slice(0, 20));
        response.destroy();
      } else response.writeHead(200, { 'Content-Type': 'application/json' }).end(body);
    });
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
    return server;
  };
  const servers = await Promise.all([0, 0, 0].map(start));
  const ports = servers.map(server => (server.address() as AddressInfo).port);
  process.send?.(ports);
  process.once('disconnect', () => process.exit());
  for (let at = 0; ; at = (at + 1) % 3) {
    await new Promise(resolve => setTimeout(resolve, 400));
    const server = servers[at] as Server;
    server.closeAllConnections();
    await new Promise(resolve => server.close(resolve));
    await new Promise(resolve => setTimeout(resolve, 200));
    servers[at] = await start(ports[at] as number);
  }
}
