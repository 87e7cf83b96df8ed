/** Every operation of every engine, typed. Knows no single operation at run time. */
export * from './api.ts';
export type { Engines } from './engines.ts';
export type * from './operation.ts';
