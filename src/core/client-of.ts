import { InvalidInputError } from './errors.ts';
import { propertiesOf } from './properties-of.ts';

/** The first argument of every function that sends requests: a client, or a session that has one. */
export type ClientOrSession<Client> = Client | { readonly vault: Client };

/**
 * Returns the client itself, or the client of a session.
 *
 * @param where - The name of the argument, for the message.
 * @throws {@link InvalidInputError} for anything else.
 */
export function clientOf<Client extends object>(source: ClientOrSession<Client>, where = 'vault'): Client {
  if (sendsRequests(source)) return source as Client;
  const { vault, then } = propertiesOf(source);
  if (sendsRequests(vault)) return vault as Client;
  const hint = typeof then === 'function' ? ', but is a promise; await it first' : '';
  throw new InvalidInputError(where, `must be a VaultClient or a session${hint}`);
}

/** Uses duck typing, because programs pass their own stubs, and clients from a second copy of the package. */
function sendsRequests(value: unknown): boolean {
  const { send, request } = propertiesOf(value);
  return typeof send === 'function' || typeof request === 'function';
}
