/**
 * The fake's factories with a fixed time and seed, so that a test has the same result in every run. Pass `now: realTime`
 * if it needs real or Vitest's fake timers, or certificates that TLS accepts. `VAULT_LIFECYCLE_SEED` replaces the default seed.
 */
import { expect, TestRunner } from 'vitest';
import type { Random } from '../../src/core/clock.ts';
import { seededRandom } from '../../src/testing/controls/seeded-random.ts';
import * as testing from '../../src/testing/index.ts';

const baseSeed = process.env['VAULT_LIFECYCLE_SEED'] ?? '1';
const startMs = Date.UTC(2026, 0, 1);

export const realTime = (): number => Date.now();

const counts = new Map<string, number>();

/** Two fakes of one test need different seeds to be different clusters. No seed depends on which tests ran before. */
function nextSeed(): string {
  const test = TestRunner.getCurrentTest();
  const owner = test?.id ?? expect.getState().testPath ?? '';
  const count = (counts.get(owner) ?? 0) + 1;
  counts.set(owner, count);
  return `${baseSeed} ${test ? 'test' : 'file'} ${count}`;
}

function withDefaults<Options extends testing.FakeOptions<testing.FakeFlavor>>(options?: Options): Options {
  return { ...options, seed: options?.seed ?? nextSeed(), now: options?.now ?? (() => startMs) } as Options;
}

export const createFakeVault = ((options?: testing.FakeVaultOptions) =>
  testing.createFakeVault(withDefaults(options))) as typeof testing.createFakeVault;

export const createFakeCluster = ((options?: testing.FakeClusterOptions) =>
  testing.createFakeCluster(withDefaults(options))) as typeof testing.createFakeCluster;

/** A seeded source for the `random` option of a client. */
export function clientRandom(): Random {
  const random = seededRandom(`${baseSeed} client`);
  return () => random.int(1_000_000) / 1_000_000;
}
