/** A type as plain data, which `structuredClone` can pass to a worker. That of a recursive type has cycles. */
export type Schema =
  | { readonly kind: 'unknown' | 'undefined' | 'null' | 'string' | 'number' | 'bigint' | 'function' }
  | { readonly kind: 'literal'; readonly value: string | number | boolean }
  | { readonly kind: 'union'; readonly members: readonly Schema[] }
  | { readonly kind: 'array'; readonly item: Schema }
  | { readonly kind: 'tuple'; readonly items: readonly Schema[] }
  | { readonly kind: 'builtin'; readonly name: string }
  | ObjectSchema;

export interface ObjectSchema {
  readonly kind: 'object';
  readonly fields: ReadonlyMap<string, { readonly schema: Schema; readonly optional: boolean }>;
  /** The type of the index signature. Without one, undeclared fields may hold anything. */
  readonly rest: Schema | undefined;
}
