/**
 * Options for the types of this package. With `exact: true`, response types include each `null` and missing field that
 * servers are known to return. Declare it once in an application, as docs/api.md shows:
 * `declare module '@org/vault-lifecycle/api' { interface TypeOptions { exact: true } }`.
 */
// biome-ignore lint/suspicious/noEmptyInterface: Programs merge their options into it.
export interface TypeOptions {}

/** Selects `Exact` in a program that has merged `exact: true` into {@link TypeOptions}. */
export type IfExact<Exact, Default> = TypeOptions extends { readonly exact: true } ? Exact : Default;
