/**
 * The fake's factories with a fixed time and seed, so that a test has the same result in every run. Pass `now: realTime`
 * if it needs real or Vitest's fake timers, or certificates that TLS accepts. `VAULT_LIFECYCLE_SEED` replaces the default seed.
 */
import type { Random } from '../../src/core/clock.ts';
import { seededRandom } from '../../src/testing/controls/seeded-random.ts';
import * as testing from '../../src/testing/index.ts';
import { baseSeed, nextSeed } from './fake-seeds.ts';

const startMs = Date.UTC(2026, 0, 1);

export const realTime = (): number => Date.now();

function withDefaults<Options extends testing.FakeOptions>(options?: Options): Options {
  return { ...options, seed: options?.seed ?? nextSeed(), now: options?.now ?? (() => startMs) } as Options;
}

export function createFakeVault(options?: testing.FakeVaultOptions): testing.FakeVault {
  return testing.createFakeVault(withDefaults(options));
}

export function createFakeCluster(options?: testing.FakeClusterOptions): testing.FakeCluster {
  return testing.createFakeCluster(withDefaults(options));
}

/** A seeded source for the `random` option of a client. */
export function clientRandom(): Random {
  const random = seededRandom(`${baseSeed} client`);
  return () => random.int(1_000_000) / 1_000_000;
}
