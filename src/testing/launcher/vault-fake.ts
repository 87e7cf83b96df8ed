#!/usr/bin/env node
import { text as readText } from 'node:stream/consumers';
import { startInterval, stopInterval } from '../../core/timers.ts';
import { endWithRunner } from './exit-with-runner.ts';
import { launch } from './launch.ts';
import type { LauncherSignal } from './launcher-io.ts';

const came: LauncherSignal[] = [];
let waiting: ((signal: LauncherSignal) => void) | undefined;
const take = (signal: LauncherSignal): void => {
  if (waiting === undefined) came.push(signal);
  else waiting(signal);
  waiting = undefined;
};

const [, path = 'vault-fake', ...args] = process.argv;
// Node opens its debugger on SIGUSR1 unless there is a listener. Windows has neither signal.
const dumps = process.platform === 'win32' ? [] : (['SIGUSR1', 'SIGUSR2'] as const);
const names: readonly LauncherSignal[] = ['SIGINT', 'SIGTERM', 'SIGHUP', ...dumps];
// The handlers are installed first, so that an early signal does not end the process.
if (args[0] === 'server') {
  for (const name of names) process.on(name, take);
  endWithRunner(() => take('SIGTERM'));
}
process.exitCode = await launch(path, args, {
  env: process.env,
  input: () => readText(process.stdin),
  out: text => process.stdout.write(text),
  err: text => process.stderr.write(text),
  signal: () => {
    const [first] = came.splice(0, 1);
    if (first !== undefined) return Promise.resolve(first);
    // This timer keeps a server without listeners running.
    const alive = startInterval(() => {}, 2 ** 30);
    return new Promise(resolve => {
      waiting = signal => {
        stopInterval(alive);
        resolve(signal);
      };
    });
  },
});
for (const name of names) process.off(name, take);
