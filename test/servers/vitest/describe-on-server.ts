import { describe, it } from 'vitest';
import type { Flavor, FlavorId } from '../flavors.ts';
import { flavors, selectedFlavors, serverAvailable } from '../flavors.ts';
import { suiteSuffix } from './suite-suffix.ts';

/**
 * `describe` for tests that need this server. If it is unavailable, the tests and their hooks are skipped, and the
 * summary of the run reports that. With `CI=true` the run fails instead.
 */
export function describeOnServer(id: FlavorId, name: string, body: (flavor: Flavor) => void): void {
  const title = `${name} ${suiteSuffix(id)}`;
  const available = serverAvailable(id);
  if (available.ok) {
    describe(title, () => body(flavors[id]));
    return;
  }
  describe.skip(title, () => body(flavors[id]));
  if (process.env['CI'] !== 'true') return;
  it(`${title} needs its server to be installed`, () => {
    throw new Error(`${id} is missing: ${available.reason}`);
  });
}

/** Defines the same tests once for each server of this run. See `selectedFlavors`. */
export function describeOnServers(name: string, body: (flavor: Flavor) => void): void {
  for (const id of selectedFlavors()) describeOnServer(id, name, body);
}
