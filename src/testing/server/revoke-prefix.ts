import type { RevokeOptions } from './secret-leases.ts';
import type { ServerCore } from './server-core.ts';

/**
 * Revokes all that requests below a path have issued in a namespace: secrets, tokens and wrapping tokens. The path ends
 * with `/`.
 */
export function revokePrefix(core: ServerCore, path: string, options: RevokeOptions): void {
  core.leases.revokeBelow(path, options);
  core.tokens.revokeBelow(core.namespace, path);
}
