import type * as Crypto from 'node:crypto';

/** Loads `node:crypto` on first use. An import would delay the start of every script that uses `./node`. */
export function nodeCrypto(): typeof Crypto {
  return process.getBuiltinModule('node:crypto');
}
