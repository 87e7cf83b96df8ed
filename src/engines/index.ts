/** Secrets engines and parts of `sys/` that few programs need: a function each, so that a bundle has only those it calls. */

export * from './admin/index.ts';
export * from './database/index.ts';
export * from './identity/index.ts';
export * from './pki/index.ts';
export * from './ssh/index.ts';
export * from './transit/index.ts';
