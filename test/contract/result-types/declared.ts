import type { Schema } from '../../support/schemas/schema.ts';

/** An object that only has methods and further groups, such as `Sys` or `Transit`. */
export interface Group {
  readonly methods: ReadonlyMap<string, Method>;
  readonly groups: ReadonlyMap<string, Group>;
}

export interface Method {
  /** For example `Sys.health`. */
  readonly name: string;
  /** What it returns, resolves to or yields. */
  readonly result: Schema | Group;
}

export interface Declared {
  readonly client: Group;
  /** Functions such as `transit`, with the file that defines each. */
  readonly functions: readonly (Method & { readonly file: string })[];
  /** The names of all methods and functions whose result has a schema. */
  readonly names: readonly string[];
}

declare module 'vitest' {
  interface ProvidedContext {
    declared: Declared;
  }
  interface TaskMeta {
    /** How many results of each method a file has checked. */
    checkedResults?: Record<string, number>;
  }
}
