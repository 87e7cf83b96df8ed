import type { KeyObject } from 'node:crypto';
import type { World } from './world.ts';

/** One key of a JWK Set. `kid` is empty if it has none. */
export interface PublishedKey {
  readonly kid: string;
  readonly key: KeyObject;
}

/** The JWK Sets of identity providers, by the URL that a configuration names. */
export type PublishedJwks = ReadonlyMap<string, readonly PublishedKey[]>;

// Providers are outside the servers, so their keys are not in storage, where a snapshot restore would roll them back.
const published = new WeakMap<World, PublishedJwks>();

export function publishedJwks(world: World): PublishedJwks {
  return published.get(world) ?? new Map();
}

export function publishJwks(world: World, sets: PublishedJwks): void {
  published.set(world, sets);
}
