import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  addConfig,
  emptyConfig,
  readServerConfig,
  type ServerConfig,
  ServerConfigError,
  type UnknownField,
} from '../server-config/index.ts';
import type { Facts } from '../wire/flavor.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { FlagError, type ReadFlags, readFlags } from './read-flags.ts';
import { absenceOf, checkExperiments, serverFlagsOf } from './server-flags.ts';

/** Options from the command line, the environment and the configuration files. */
export interface ServerOptions {
  readonly flags: ReadFlags['flags'];
  readonly lists: ReadFlags['lists'];
  readonly config: ServerConfig;
  readonly warnings: readonly string[];
  readonly dev: boolean;
  readonly threeNode: boolean;
  readonly devTls: boolean;
  readonly devAddress: string;
  readonly devRootToken: string | undefined;
  /** The version of KV at `secret/`, if it is mounted. */
  readonly devKv: '1' | '2' | undefined;
  readonly fixtureFile: string | undefined;
}

export function readServerOptions(args: readonly string[], facts: Facts, io: LauncherIo): ServerOptions {
  const { flags, lists } = flagsOf(args, facts);
  const on = (name: string): boolean => flags.get(name) === 'true';
  const env = (name: string): string | undefined => serverEnv(facts, io, name);
  const threeNode = on('dev-three-node');
  const devTls = on('dev-tls');
  const dev = ['dev', 'dev-kv-v1', 'dev-no-kv', 'dev-three-node', 'dev-tls', 'dev-transactional'].some(on);
  const forOneNode = lists.has('dev-tls-san') ? 'dev-tls-san' : ['dev-transactional'].find(on);
  if (threeNode && forOneNode !== undefined)
    throw new LauncherProblem(
      `vault-fake: the fake does not support -${forOneNode} with -dev-three-node; leave out one of them`,
    );
  checkExperiments(lists.get('experiment') ?? [], facts);
  const pluginFolder = flags.get('dev-plugin-dir');
  if (dev && pluginFolder) checkPluginFolder(pluginFolder);
  const fromEnv = env('CONFIG_PATH');
  const paths = lists.get('config') ?? (fromEnv === undefined ? [] : [fromEnv]);
  if (!dev && paths.length === 0)
    throw new LauncherProblem('Must specify at least one config path using -config');
  const fixtureFile = io.env['VAULT_FAKE_FIXTURE'] || undefined;
  if (fixtureFile !== undefined && (!dev || on('dev-skip-init')))
    throw new LauncherProblem(
      'vault-fake: VAULT_FAKE_FIXTURE needs a server that starts unsealed; use -dev without -dev-skip-init, or unset it',
    );
  let config = emptyConfig;
  const warnings: string[] = [];
  for (const file of paths.flatMap(filesAt)) {
    const read = readConfigFile(file, facts);
    warnings.push(...read.unknown.map(field => unknownText(field, file)));
    config = addConfig(config, read);
  }
  const apiAddress = env('API_ADDR') ?? config.apiAddress;
  const clusterAddress = env('CLUSTER_ADDR') ?? config.clusterAddress;
  return {
    flags,
    lists,
    config: {
      ...config,
      ...(apiAddress !== undefined && { apiAddress }),
      ...(clusterAddress !== undefined && { clusterAddress }),
    },
    warnings,
    dev,
    threeNode,
    devTls,
    devAddress: (flags.get('dev-listen-address') ?? env('DEV_LISTEN_ADDRESS')) || '127.0.0.1:8200',
    devRootToken: (flags.get('dev-root-token-id') ?? env('DEV_ROOT_TOKEN_ID')) || undefined,
    devKv: on('dev-no-kv') ? undefined : on('dev-kv-v1') ? '1' : '2',
    fixtureFile,
  };
}

/** OpenBao reads `BAO_` first, then `VAULT_`. */
export function serverEnv(facts: Facts, { env }: LauncherIo, name: string): string | undefined {
  const own = facts.openbao ? env[`BAO_${name}`] : undefined;
  const value = own ?? env[`VAULT_${name}`];
  return value === '' ? undefined : value;
}

function flagsOf(args: readonly string[], facts: Facts): ReadFlags {
  const absent = args
    .filter(arg => !/=(?:0|f|F|false|FALSE|False)$/.test(arg))
    .flatMap(arg => absenceOf(/^--?([^=]+)/.exec(arg)?.[1] ?? '', facts) ?? []);
  if (absent.length > 0) throw new LauncherProblem(absent[0]);
  try {
    return readFlags(args, serverFlagsOf(facts));
  } catch (error) {
    if (error instanceof FlagError) throw new LauncherProblem(error.message);
    throw error;
  }
}

/** A server runs plugins from this folder. The fake does not. */
function checkPluginFolder(folder: string): void {
  let files: readonly string[];
  try {
    files = readdirSync(folder);
  } catch (error) {
    throw new LauncherProblem(`Error reading plugin dir: ${systemError('open', folder, error)}`);
  }
  if (files.length > 0)
    throw new LauncherProblem(
      `vault-fake: the fake runs no plugins; empty the -dev-plugin-dir ${folder}, or use the real server`,
    );
}

function readConfigFile(file: string, facts: Facts): ServerConfig {
  try {
    return readServerConfig(readFileSync(file, 'utf8'), facts);
  } catch (error) {
    if (error instanceof ServerConfigError) {
      const bare = error.problem.startsWith('unknown storage') || error.problem.startsWith('Unknown storage');
      throw new LauncherProblem(
        bare ? error.problem : `error loading configuration from ${file}: ${error.problem}`,
      );
    }
    throw new LauncherProblem(
      `error loading configuration from ${file}: ${systemError('open', file, error)}`,
    );
  }
}

/** A file, or every `.hcl` and `.json` file of a folder. */
function filesAt(path: string): string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    return readdirSync(path)
      .filter(name => /\.(?:hcl|json)$/.test(name))
      .sort()
      .map(name => join(path, name));
  } catch (error) {
    throw new LauncherProblem(
      `error loading configuration from ${path}: ${systemError('stat', path, error)}`,
    );
  }
}

/** Formats the error as Go does. */
export function systemError(call: string, path: string, error: unknown): string {
  const { code = '' } = error as NodeJS.ErrnoException;
  const words: Readonly<Record<string, string>> = {
    ENOENT: 'no such file or directory',
    EACCES: 'permission denied',
    EISDIR: 'is a directory',
  };
  return `${call} ${path}: ${words[code] ?? code}`;
}

function unknownText({ name, position }: UnknownField, file: string): string {
  const place = position === undefined ? '' : `:${position.line}:${position.column}`;
  return `unknown or unsupported field ${name} found in configuration at ${file}${place}`;
}
