import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { createDoomedFolder } from '../../test/servers/reaper.ts';

export const operations = ['read', 'write'] as const;

type Operation = (typeof operations)[number];

/** One line of a client's output. */
export interface Result {
  readonly operation: Operation;
  readonly ok: boolean;
  /** When the request ended, in milliseconds since 1970. */
  readonly endMs: number;
}

export interface Client {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  /** If true, it gets the addresses of the nodes instead of the balancer's. */
  readonly usesNodes?: true;
}

export interface RunningClient {
  /** Returns whether each operation has succeeded since this time. */
  isServedSince(sinceMs: number): boolean;
  /** Waits for the running requests, and returns the results of all. */
  stop(): Promise<readonly Result[]>;
}

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Installs node-vault and builds the Go client, with the version of vault/api that the interop tests use. */
export function prepareClients(): readonly Client[] {
  if (!existsSync(here('../http/node_modules')))
    execFileSync('npm', ['ci'], { cwd: here('../http'), stdio: 'ignore' });
  const program = join(createDoomedFolder(), 'client');
  execFileSync('go', ['build', '-o', program, here('client.go')], { cwd: here('../../test/servers/vault') });
  const onNode = (name: string): Client['command'] => [process.execPath, here('client.mjs'), name];
  return [
    { name: '@org/vault-lifecycle', command: onNode('vault-lifecycle') },
    { name: 'with `nodes`', command: onNode('vault-lifecycle'), usesNodes: true },
    { name: "Go's `vault/api`", command: [program] },
    { name: 'node-vault', command: onNode('node-vault') },
  ];
}

/** Starts a client in a process of its own, which ends when its input is closed. It writes to the secret `path`. */
export function startClient(
  { name, command: [program, ...args] }: Client,
  addresses: readonly string[],
  token: string,
  path: string,
): RunningClient {
  const child = spawn(program, [...args, path, ...addresses], {
    env: { TOKEN: token },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  const results: Result[] = [];
  createInterface(child.stdout).on('line', line => results.push(JSON.parse(line)));
  return {
    isServedSince: sinceMs =>
      operations.every(operation =>
        results.some(one => one.operation === operation && one.ok && one.endMs >= sinceMs),
      ),
    async stop() {
      child.stdin.end();
      const [status] = await closed;
      if (status !== 0) throw new Error(`the process of ${name} ended with status ${status}`);
      return results;
    },
  };
}
