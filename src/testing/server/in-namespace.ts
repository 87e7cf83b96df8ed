import { errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import type { LogicalInput } from './read-request.ts';

/** The paths below `sys/` that are known to work in a namespace. */
const known =
  /^sys\/(mounts|auth|policies\/acl|policies\/detailed\/acl|policies\/password|policy|remount|capabilities|capabilities-self|capabilities-accessor|internal\/ui\/(mounts|namespaces)|namespaces|wrapping|leases\/(lookup|count|renew|revoke|revoke-prefix|revoke-force)|locked-users|ha-status|version-history|decode-token)(\/.*)?$/;

const ofSealed = /^sys\/(key-status|rotate|rotate\/.*|generate-root-token\/.*)$/;

const ceremonies = /^sys\/(rotate\/root\/.*|generate-root-token\/.*)$/;

/** Throws for paths whose behavior in a namespace was not observed. */
export function checkInNamespace({ path }: LogicalInput): void {
  if (!path.startsWith('sys/') || known.test(path) || ofSealed.test(path)) return;
  throw new UnsupportedByFake(`/${path} in a namespace`);
}

/** Rejects paths that need the namespace to have its own seal. Called after the token and policies were checked. */
export function checkOwnSeal(path: string, hasOwnSeal: boolean): void {
  if (hasOwnSeal && ceremonies.test(path)) throw new UnsupportedByFake(`/${path} in a namespace with a seal`);
  if (hasOwnSeal) return;
  if (path === 'sys/rotate/root') {
    throw multiErrorResponse('failed to rotate barrier root key: namespace is not sealable');
  }
  if (ofSealed.test(path)) throw errorResponse('namespace is not sealable');
}
