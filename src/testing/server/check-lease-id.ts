import { DroppedConnection } from '../wire/dropped-connection.ts';
import type { Facts } from '../wire/flavor.ts';
import { errorResponse } from '../wire/server-error.ts';
import type { LogicalInput } from './read-request.ts';

/**
 * Handles a lease ID that is not a string. The servers read it before they check the token: OpenBao rejects it, and
 * Vault's handler crashes.
 */
export function checkLeaseId({ operation, path, data }: LogicalInput, facts: Facts): void {
  if (operation !== 'update' || !path.startsWith('sys/leases/')) return;
  const id = data['lease_id'];
  if (id === undefined || id === null || typeof id === 'string') return;
  const [, , name = '', ...rest] = path.split('/');
  if (facts.openbao) {
    const reads = name === 'lookup' ? rest.length === 0 : name === 'renew' || name === 'revoke';
    if (reads) throw errorResponse('invalid lease ID');
  } else if (/^(lookup|renew|revoke)$/.test(name) && rest.length === 0) {
    throw new DroppedConnection('the lease id is no text');
  }
}
