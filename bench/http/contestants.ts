import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** A way to read a secret: its name on npm, and its program in `clients/`. */
export interface Contestant {
  readonly name: string;
  readonly file: string;
}

/** The first is what the others are compared with. */
export const contestants: readonly Contestant[] = Object.entries({
  'node:http(s)': 'node-http',
  '@org/vault-lifecycle': 'vault-lifecycle',
  undici: 'undici',
  'node-vault': 'node-vault',
  'hashi-vault-js': 'hashi-vault-js',
  '@litehex/node-vault': 'litehex',
  'node-vault-client': 'node-vault-client',
}).map(([name, file]) => ({ name, file: new URL(`clients/${file}.mjs`, import.meta.url).href }));

/** The Vault clients on npm. The last is the fastest. */
export const peers: readonly Contestant[] = contestants.slice(3);

export interface Load {
  readonly atOnce: number;
  readonly forMs: number;
  /** Between two reads. Garbage is then collected before memory is measured. */
  readonly pauseMs?: number;
}

export type Round = Readonly<Record<'reads' | 'perSecond' | 'cpuMicroseconds' | 'rss' | 'heapUsed', number>>;

export interface Reader {
  readonly importMs: number;
  readonly firstSecretMs: number;
  run(load: Load): Promise<Round>;
  stop(): void;
}

/**
 * A server, and the variables that make Node trust it. `TOKEN` is the token to read with, and `NODES` has the
 * comma-separated addresses of the other nodes, if any.
 */
export interface Place {
  readonly address: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Starts a contestant in a new process, so that it shares no compiled code and no heap with another one. */
export async function startReader(
  { name, file }: Contestant,
  { address, env }: Place,
  execArgv: string[] = [],
): Promise<Reader> {
  const child = fork(fileURLToPath(new URL('reader.mjs', import.meta.url)), [file, address], {
    execArgv,
    env: { ...env, NODE_NO_WARNINGS: '1' },
  });
  const next = <Message>(): Promise<Message> =>
    new Promise((resolve, reject) => {
      const ended = (): void => reject(new Error(`the process of ${name} ended`));
      child.once('exit', ended).once('message', message => {
        child.off('exit', ended);
        resolve(message as Message);
      });
    });
  return {
    ...(await next<Pick<Reader, 'importMs' | 'firstSecretMs'>>()),
    run(load) {
      child.send(load);
      return next();
    },
    stop: () => void child.kill(),
  };
}
