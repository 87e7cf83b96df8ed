import { InvalidInputError } from '../../core/errors.ts';
import type { InitRequest } from '../../sys/routes.ts';
import type { KeyStore } from './key-store.ts';

/**
 * Rejects a request for shares that the store could not save, or would describe wrongly to their holders.
 *
 * @param kind - `recovery` for the init of a cluster with a KMS seal.
 * @param prefix - The path of the request in the caller's input, for error messages.
 */
export function checkStoreScheme(
  store: KeyStore | undefined,
  request: InitRequest,
  kind: 'secret' | 'recovery' = 'secret',
  prefix = '',
): void {
  if (store?.init === undefined) return;
  const { name, init } = store;
  for (const part of ['shares', 'threshold'] as const) {
    const [given, needed] = [request[`${kind}_${part}`], init[`secret_${part}`]];
    if (given === needed) continue;
    const problem = `is ${given ?? 'missing'}, but ${name} needs ${needed}; take it from "init" of that store`;
    throw new InvalidInputError(`${prefix}${kind}_${part}`, problem);
  }
  const field = kind === 'secret' ? 'pgp_keys' : 'recovery_pgp_keys';
  const [given, needed] = [request[field] ?? [], init.pgp_keys ?? []];
  if (given.length === needed.length && given.every((key, at) => key === needed[at])) return;
  throw new InvalidInputError(
    `${prefix}${field}`,
    needed.length === 0
      ? `must be left out: the holders of ${name} do not use PGP`
      : `must be the keys of the holders of ${name}, in their order; take them from "init" of that store`,
  );
}
