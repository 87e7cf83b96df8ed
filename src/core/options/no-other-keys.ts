/**
 * Rejects each key of `Given` that is not `Known`. The compiler does not report a misspelled property of an argument
 * whose type it infers.
 */
export type NoOtherKeys<Given, Known> = { readonly [Name in Exclude<keyof Given, Known>]: never };
