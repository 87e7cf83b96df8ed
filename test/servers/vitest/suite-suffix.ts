import type { FlavorId } from '../flavors.ts';

/** Returns the suffix of the name of a suite that needs this server. The summary of a run finds suites by it. */
export function suiteSuffix(id: FlavorId): string {
  return `on ${id}`;
}
