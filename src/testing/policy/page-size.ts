import type { Json } from '../wire/json.ts';

/** The page size that a request's `limit` stands for under a `pagination_limit`, or `undefined` if that denies it. */
export function pageSize(requested: Json | undefined, paginationLimit: number): number | undefined {
  if (requested === undefined || requested === 'max') return paginationLimit;
  if (!/^\+?\d+$|^$/.test(String(requested)) || Number(requested) > paginationLimit) return undefined;
  return Number(requested) || paginationLimit;
}
