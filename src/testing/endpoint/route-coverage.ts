import type { KnownRoute } from '../../routes.ts';
import type { Endpoint } from './engine.ts';

/**
 * A table with every route of the contract that matches a pattern. It does not compile if one is missing.
 * `contract-coverage.ts` checks that all tables together cover the contract.
 */
export type Covering<Pattern extends string, Handler = Endpoint> = Readonly<
  Record<Extract<KnownRoute, Pattern>, Handler>
>;

/** The same for a table by path, whose values are tables by method. `*` stands for every method. */
export type CoveringPaths<Pattern extends string> = Readonly<
  Record<PathOf<Extract<KnownRoute, Pattern>>, object>
>;

type PathOf<Route> = Route extends `${string} /${infer Path}` ? Path : never;
