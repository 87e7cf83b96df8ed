import { LazyPart } from '../endpoint/lazy-module.ts';
import type { WireRequest } from '../wire/message.ts';

/** OpenPGP keys and messages, loaded by the first request that has one. */
export const pgp: LazyPart<typeof import('./pgp-keys.ts')> = new LazyPart(() => import('./pgp-keys.ts'));

const ceremonies = /\/sys\/(?:init|rekey|rotate|generate-root|namespaces)|%/;
/** Names match in any case, and may be escaped. */
const pgpMember = /pgp|\\/i;

/**
 * Starts loading this code for a request that will need it. If the request were served twice, it would be audited
 * twice.
 */
export function expectPgp({ target, body }: WireRequest): void {
  if (body.length === 0 || !ceremonies.test(target)) return;
  const text = Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString('latin1');
  if (pgpMember.test(text)) void pgp.loaded;
}
