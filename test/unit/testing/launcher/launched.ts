import { posix } from 'node:path';
import { afterEach } from 'vitest';
import { launch } from '../../../../src/testing/launcher/launch.ts';
import type { LauncherSignal } from '../../../../src/testing/launcher/launcher-io.ts';

export interface Launched {
  readonly code: Promise<number>;
  out(): string;
  err(): string;
  signal(name: LauncherSignal): void;
  /** Resolves when the output contains this text. */
  waitForOutput(text: string): Promise<void>;
}

interface Rig {
  start(name: string, args: readonly string[], env?: NodeJS.ProcessEnv): Launched;
  /** Starts a server and waits until it serves. It is stopped after the test. */
  serve(name: string, args: readonly string[], env?: NodeJS.ProcessEnv): Promise<Launched>;
  /** Exit code, and all that was printed. */
  run(name: string, args: readonly string[], env?: NodeJS.ProcessEnv): Promise<[number, string]>;
}

/** The launcher in this process, for a user whose home is `folder`. */
export function launcherIn(folder: string): Rig {
  const running: Launched[] = [];
  afterEach(async () => {
    for (const launched of running.splice(0)) {
      launched.signal('SIGTERM');
      await launched.code;
    }
  });

  function start(name: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Launched {
    let out = '';
    let err = '';
    const signals: string[] = [];
    const waiting: ((signal: LauncherSignal) => void)[] = [];
    const watchers = new Set<() => void>();
    const code = launch(posix.join('/somewhere', name), args, {
      env: { HOME: folder, ...env },
      input: async () => '',
      out: text => {
        out += text;
        for (const watch of watchers) watch();
      },
      err: text => {
        err += text;
        for (const watch of watchers) watch();
      },
      signal: () =>
        new Promise(resolve => {
          const early = signals.shift();
          if (early === undefined) waiting.push(resolve);
          else resolve(early as 'SIGINT');
        }),
    });
    return {
      code,
      out: () => out,
      err: () => err,
      signal: name => {
        const next = waiting.shift();
        if (next) next(name);
        else signals.push(name);
      },
      waitForOutput: text =>
        new Promise((resolve, reject) => {
          const watch = (): void => {
            if (!(out + err).includes(text)) return;
            watchers.delete(watch);
            resolve();
          };
          watchers.add(watch);
          watch();
          void code.then(() =>
            reject(new Error(`exited without printing ${JSON.stringify(text)}:\n${out}${err}`)),
          );
        }),
    };
  }

  async function serve(
    name: string,
    args: readonly string[],
    env: NodeJS.ProcessEnv = {},
  ): Promise<Launched> {
    const launched = start(name, ['server', ...args], env);
    await launched.waitForOutput('server started!');
    running.push(launched);
    return launched;
  }

  async function run(
    name: string,
    args: readonly string[],
    env: NodeJS.ProcessEnv = {},
  ): Promise<[number, string]> {
    const launched = start(name, args, env);
    return [await launched.code, launched.out() + launched.err()];
  }

  return { start, serve, run };
}
