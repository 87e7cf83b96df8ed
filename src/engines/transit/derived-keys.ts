import { InvalidInputError } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import type { Endpoints } from '../endpoints.ts';

const route = 'GET /{+transit}/keys/{name}';

/** Bounds the memory of a program that has a key for each customer. */
const maxKeys = 10_000;

/** The check of each key by its path, so that a client reads a key once. */
const checks = new WeakMap<Requester, Map<string, Promise<void>>>();

/**
 * Rejects a `context` for a key that is not derived. Servers ignore it, so every tenant could use the result.
 *
 * Call this after the operation, because that may create the key, and the read costs a limited token one of its uses.
 */
export async function expectDerivedKey(
  endpoints: Endpoints,
  name: string,
  { signal, timeoutMs }: CallOptions,
): Promise<void> {
  const known = checks.get(endpoints.client) ?? new Map<string, Promise<void>>();
  checks.set(endpoints.client, known);
  const where = endpoints.describe(route, { name });
  let check = known.get(where);
  if (check === undefined) {
    if (known.size >= maxKeys) known.clear();
    // Other calls wait for this read too, so one caller's signal must not end it.
    check = endpoints.readIfAllowed(route, { name }, { timeoutMs }).then(key => {
      if (key?.['derived'] !== false) return;
      throw new InvalidInputError(
        'context',
        `has no effect, because the key "${name}" is not derived, so the result was discarded; use a derived key, bind a ciphertext with "associated_data", or leave it out`,
      );
    });
    known.set(where, check);
    check.catch(() => known.delete(where));
  }
  await waitFor(check, { signal, where });
}
