import type { VaultClient } from '../client.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { addedCheck } from '../http/request/added-check.ts';
import type { CallOptions } from '../routes.ts';

/**
 * Returns the data of a route that a procedure needs no permission for, or `undefined` if it is denied. A denial is
 * expected here, so it does not make a session look up its token.
 */
export async function readIfAllowed<Data>(
  node: VaultClient,
  route: string,
  call: CallOptions,
): Promise<Data | undefined> {
  const accept = (status: number): boolean => status === 403;
  const { body } = await node.send(addedCheck({ ...call, route, accept }));
  return propertiesOf(body).data as Data | undefined;
}
