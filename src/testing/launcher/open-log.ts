import { closeSync, openSync, writeSync } from 'node:fs';
import type { Facts } from '../wire/flavor.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { type LogLevel, ServerLog } from './log-line.ts';
import { type ServerOptions, serverEnv, systemError } from './server-options.ts';

const levels: ReadonlyMap<string, LogLevel> = new Map([
  ['trace', 'trace'],
  ['debug', 'debug'],
  ['', 'info'],
  ['info', 'info'],
  ['notice', 'info'],
  ['warn', 'warn'],
  ['warning', 'warn'],
  ['err', 'error'],
  ['error', 'error'],
]);

/** Creates the log that the flags, environment and configuration select. `level` is unnormalized, for the banner. */
export function openLog(
  { flags, config }: ServerOptions,
  facts: Facts,
  io: LauncherIo,
): { readonly log: ServerLog; readonly level: string; close(): void } {
  const level = flags.get('log-level') ?? serverEnv(facts, io, 'LOG_LEVEL') ?? config.logLevel ?? '';
  const least = levels.get(level.trim().toLowerCase());
  if (least === undefined) throw new LauncherProblem(`unknown log level: ${level}`);
  const format = flags.get('log-format') ?? serverEnv(facts, io, 'LOG_FORMAT') ?? config.logFormat ?? '';
  const plainFormat = format.trim().toLowerCase();
  if (!['', 'standard', 'json'].includes(plainFormat))
    throw new LauncherProblem(`unknown log format: ${format}`);
  const print = flags.get('combine-logs') === 'true' ? io.out : io.err;
  const file = flags.get('log-file')?.replace(/\/$/, facts.openbao ? '/bao.log' : '/vault.log');
  const descriptor = file ? openFile(file) : undefined;
  const write = (text: string): void => {
    if (descriptor !== undefined) writeSync(descriptor, text);
    print(text);
  };
  const log = new ServerLog(write, least, plainFormat === 'json');
  if (file && (flags.has('log-rotate-bytes') || flags.has('log-rotate-duration')))
    log.line('warn', 'vault-fake: the log file is not rotated; use the real server to test that');
  return { log, level, close: () => void (descriptor !== undefined && closeSync(descriptor)) };
}

function openFile(file: string): number {
  try {
    return openSync(file, 'a');
  } catch (error) {
    throw new LauncherProblem(`failed to setup logging: ${systemError('open', file, error)}`);
  }
}
