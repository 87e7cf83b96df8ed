import { beforeEach } from 'vitest';
import type { FlavorId } from '../flavors.ts';
import { serverAvailable } from '../flavors.ts';

/**
 * For the setup file of a project whose tests all run on this server. If the server is unavailable, every test is
 * skipped with the reason. With `CI=true` every test fails instead.
 */
export function skipWithoutServer(id: FlavorId): void {
  const available = serverAvailable(id);
  if (available.ok) return;
  const reason = `${id} is missing: ${available.reason}`;
  beforeEach(({ skip }) => {
    if (process.env['CI'] === 'true') throw new Error(reason);
    skip(reason);
  });
}
