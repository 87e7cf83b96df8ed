import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import type { TlsOptions } from '../../http/transport.ts';
import { unreadable } from '../files/read-small-file.ts';
import { reloadingTransport } from '../transport/reload/reloading-transport.ts';
import { tlsReloaders } from '../transport/tls-reloaders.ts';
import { warn } from '../warn.ts';
import type { Environment, Setting } from './environment.ts';
import { definedFields } from './given-options.ts';
import { readTlsSetting, type TlsVariable, tlsFromEnv } from './tls-from-env.ts';

/** A renewal replaces all files within this time, so a shorter problem needs no warning. */
const renewalMs = 60_000;

/** Completes `options` from the environment. A transport that is given the result reloads its files. */
export function reloadableTls(
  environment: Environment,
  origin: string,
  options: TlsOptions = {},
): TlsOptions | undefined {
  const settings = (...names: TlsVariable[]): Setting[] =>
    names.flatMap(name => readTlsSetting(environment, name, options) ?? []);
  const caFiles = new TlsFiles(settings('CACERT', 'CAPATH').slice(0, 1), settings('CACERT_BYTES'));
  const pairFiles = new TlsFiles(settings('CLIENT_CERT', 'CLIENT_KEY'));
  const tls = tlsFromEnv(environment, origin, options);
  if (tls === undefined || !(caFiles.isReloadable || pairFiles.isReloadable)) return tls;
  const { ca, cert, key } = tls;
  const initial = { trust: { ca }, identity: { cert, key } };
  const trust = caFiles.follow(initial.trust, origin);
  const identity = pairFiles.follow(
    initial.identity,
    origin,
    definedFields({ cert: options.cert, key: options.key }),
  );
  tlsReloaders.set(tls, open => {
    const given = { ...tls };
    // What the caller has assigned since must not be replaced by a file.
    if (given.ca !== ca || given.cert !== cert || given.key !== key) return open(given);
    return reloadingTransport(
      initial,
      () => ({ trust: trust(), identity: identity() }),
      parts => open({ ...given, ...parts }),
    );
  });
  return tls;
}

/** Files that are only valid together. Create it before their first read, so that it misses no change. */
class TlsFiles {
  readonly isReloadable: boolean;
  readonly #paths: readonly Setting[];
  readonly #environment: Environment;
  #version = '';

  constructor(paths: readonly Setting[], texts: readonly Setting[] = []) {
    // The process may change its working directory later.
    this.#paths = paths.map(({ variable, value }) => ({ variable, value: resolve(value) }));
    this.#environment = Object.fromEntries([...this.#paths, ...texts].map(one => [one.variable, one.value]));
    try {
      this.#version = this.#paths.map(versionOf).join();
    } catch {
      // The first read reports a missing file, and a pipe is read only once.
    }
    this.isReloadable = this.#version !== '';
  }

  /** Returns a function that returns the last valid content, as the same object while that is unchanged. */
  follow(initial: TlsOptions, origin: string, given?: TlsOptions): () => TlsOptions {
    let current = initial;
    let warnAtMs: number | undefined;
    return () => {
      if (!this.isReloadable) return current;
      try {
        const version = this.#paths.map(versionOf).join();
        if (version !== this.#version) {
          const found = tlsFromEnv(this.#environment, origin, given) as TlsOptions;
          if (contentOf(found) !== contentOf(current)) current = found;
          this.#version = version;
        }
        warnAtMs = undefined;
      } catch (error) {
        warnAtMs ??= performance.now() + renewalMs;
        if (performance.now() >= warnAtMs) {
          warnAtMs = Number.POSITIVE_INFINITY;
          warn(`${messageOf(error)}; the client keeps what it read before`, 'TLS');
        }
      }
      return current;
    };
  }
}

/** The key is left out, because a new key comes with a new certificate. */
function contentOf({ ca, cert }: TlsOptions): string {
  return [ca, cert].join();
}

/** Identifies the state of a file or folder. It follows links, so it changes when Kubernetes swaps `..data`. */
function versionOf({ variable, value: root }: Setting): string {
  try {
    const stats = statSync(root);
    const names = stats.isDirectory() ? readdirSync(root, { recursive: true, encoding: 'utf8' }) : [];
    const all = [stats, ...names.map(name => statSync(join(root, name)))];
    if (stats.isFile() || stats.isDirectory())
      return all.map(({ ino, size, ctimeMs }) => `${ino} ${size} ${ctimeMs}`).join();
  } catch (error) {
    throw unreadable(root, variable, error);
  }
  throw new InvalidInputError(variable, 'is not a regular file');
}
