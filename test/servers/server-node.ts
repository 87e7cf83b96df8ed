import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { closeSync, existsSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type FlavorId, serverBinary } from './flavors.ts';
import { plainRequest } from './plain-request.ts';
import { redactText } from './redact-text.ts';
import type { NodePlan } from './server-config.ts';
import { auditLogName } from './server-config.ts';
import { StopPolling, waitUntil } from './wait-until.ts';

const stopTimeoutMs = 20_000;

/** One server process with a folder of its own, which keeps its data over `kill`, `stop` and `restart`. */
export class ServerNode {
  readonly id: string;
  readonly address: string;
  readonly clusterAddress: string;
  readonly caPem: string | undefined;
  /** The name in its certificate, if that is not the host of `address`. */
  readonly servername: string | undefined;
  readonly folder: string;
  readonly dataDir: string;
  readonly configPath: string;
  readonly logPath: string;
  /** Where a file audit device with the relative path `audit.log` writes on this node. */
  readonly auditLogPath: string;
  #binary: string;
  readonly #secrets: ReadonlySet<string>;
  readonly #env: Readonly<Record<string, string>> | undefined;
  #child: ChildProcess | undefined;
  #savedLog = '';

  constructor(
    plan: NodePlan,
    process: {
      binary: string;
      caPem?: string | undefined;
      servername?: string | undefined;
      secrets: ReadonlySet<string>;
      env?: Readonly<Record<string, string>> | undefined;
    },
  ) {
    this.id = plan.id;
    this.address = plan.address;
    this.clusterAddress = plan.clusterAddress;
    this.folder = plan.folder;
    this.dataDir = join(plan.folder, 'data');
    this.configPath = join(plan.folder, 'config.hcl');
    this.logPath = join(plan.folder, 'server.log');
    this.auditLogPath = join(plan.folder, auditLogName);
    this.caPem = process.caPem;
    this.servername = process.servername;
    this.#binary = process.binary;
    this.#env = process.env;
    this.#secrets = process.secrets;
  }

  /** The process id while the process runs. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Starts the process and waits until it responds to `sys/seal-status`. */
  async start(): Promise<void> {
    if (this.#child !== undefined) return;
    const log = openSync(this.logPath, 'a');
    const logged = fstatSync(log).size;
    // The environment is not inherited, because VAULT_*, BAO_* and proxy variables would change what is tested.
    const child = spawn(this.#binary, ['server', `-config=${this.configPath}`], {
      cwd: this.folder,
      env: { PATH: process.env['PATH'] ?? '', HOME: this.folder, ...this.#env },
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    this.#child = child;
    child.once('exit', () => {
      if (this.#child === child) this.#child = undefined;
    });
    child.once('error', () => {
      if (this.#child === child) this.#child = undefined;
    });
    await waitUntil(
      `${this.id} responds`,
      async () => {
        if (this.#child !== child)
          throw new StopPolling(`${this.id} exited during startup:\n${this.logTail(30)}`);
        // Only the log proves that it is this process, not another one on the same port, that will respond.
        if (!readFileSync(this.logPath).subarray(logged).includes('server started!')) return false;
        return (await plainRequest(this, 'GET', 'sys/seal-status', { timeoutMs: 5000 })).status === 200;
      },
      { timeoutMs: 30_000, everyMs: 20 },
    );
  }

  /** Kills the process at once, like a power cut (SIGKILL). */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** Sends SIGTERM and waits for the process to exit. After 20 s it is killed. */
  async stop(): Promise<void> {
    this.resume();
    const timer = setTimeout(() => void this.kill(), stopTimeoutMs);
    await this.#end('SIGTERM');
    clearTimeout(timer);
  }

  /** Stops the process when it runs and starts it again on the same data, ports and configuration. */
  async restart(): Promise<void> {
    await this.stop();
    // With auto-unseal, only its closed port shows the restart, and a busy test process can miss a short gap.
    if (/^\s*seal "/m.test(readFileSync(this.configPath, 'utf8'))) await sleep(500);
    await this.start();
  }

  /** Replaces the program, as a package manager does. A process that runs keeps its version until it restarts. */
  install(flavor: FlavorId): void {
    this.#binary = serverBinary(flavor);
  }

  /** Freezes the process (SIGSTOP): connections stay open and it does not respond. */
  pause(): void {
    if (this.#child?.kill('SIGSTOP')) waitUntilStopped(this.#child);
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Sends any other signal, for example SIGHUP to have the configuration read again. */
  signal(name: NodeJS.Signals): void {
    this.#child?.kill(name);
  }

  /** The last lines of the log, with secrets redacted. */
  logTail(lines = 40): string {
    const all = existsSync(this.logPath) ? readFileSync(this.logPath, 'utf8') : this.#savedLog;
    // A node without data logs this for every status request, so polling it would push out everything else.
    const relevant = all
      .trimEnd()
      .split('\n')
      .filter(line => !line.endsWith('security barrier not initialized'));
    return redactText(relevant.slice(-lines).join('\n'), this.#secrets);
  }

  /** Keeps the tail of the log in memory, because a failed test may need it after the folder is removed. */
  keepLog(): void {
    this.#savedLog = this.logTail(200);
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    const ended = new Promise<void>(resolve => child.once('exit', () => resolve()));
    child.kill(signal);
    await ended;
  }
}

/** SIGSTOP takes effect once the thread that receives it is scheduled. Until then the other threads go on responding. */
function waitUntilStopped({ pid }: ChildProcess): void {
  const stat = `/proc/${pid}/stat`;
  const deadlineMs = performance.now() + stopTimeoutMs;
  while (existsSync(stat) && !/\) [TtZ] /.test(readFileSync(stat, 'utf8'))) {
    if (performance.now() > deadlineMs) throw new Error(`process ${pid} did not stop after SIGSTOP`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }
}
