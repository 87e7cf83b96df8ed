import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { isBlocked } from '../../http/errors/intermediary.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import { kvVersion } from '../kv/kv-version.ts';

/**
 * The paths at which engines issue credentials, or count down to a rotation. Their other paths, such as
 * `cert/ca` of PKI, can be watched like a KV secret.
 */
const credentialPaths =
  /^(?:creds|static-creds?|sts|code|key|(?:oidc\/)?token)(?:\/|$)|^(?:roleset|\w+-account)\/.+\/(?:key|token)$/;

/** The engine types and paths that look the same, but return what is stored. */
const storedPaths =
  /^(?:[\w-]*kv[\w-]*|generic|(?:ns_)?cubbyhole|pki|ad\/creds|(?:aws|azure)\/static-creds)\//;

/**
 * Returns a function that throws if polling this path would issue credentials, or report a change each time.
 * It sends no more requests once the type of the mount is known, or its lookup was denied.
 */
export function mountCheck(
  vault: Requester,
  mount: string,
  path: string,
  call: CallOptions,
): () => Promise<void> {
  // The server sees only the joined path, so the caller may have split it anywhere.
  const segments = mount.split('/').filter(Boolean);
  const rests = segments.map((_, at) => [...segments.slice(at + 1), path.replace(/^\//, '')].join('/'));
  const below = rests.findLast(rest => credentialPaths.test(rest));
  let hasPassed = below === undefined;
  return async () => {
    if (hasPassed) return;
    const type = await mountType(vault, mount, call);
    if (type === undefined) return;
    hasPassed = storedPaths.test(`${type}/${below}`);
    if (hasPassed) return;
    throw new InvalidInputError(
      'mount',
      `must be a KV engine, but has the type ${type}; to follow a dynamic or static role, use new LeaseSet(session).issue(path) instead of watchSecret`,
    );
  };
}

/** Returns `undefined` if the lookup fails. If it is denied, the mount is assumed to be KV. */
async function mountType(vault: Requester, mount: string, call: CallOptions): Promise<string | undefined> {
  // Every other engine counts as version 1.
  const version = await kvVersion(vault, mount, call);
  if (version !== 1) return version === 'unanswered' ? undefined : 'kv';
  try {
    const route = 'GET /sys/internal/ui/mounts/{+mount}';
    const { body } = await vault.send({ ...call, route, params: { mount }, retryWaits: false });
    return (body as { readonly data?: { readonly type?: string } } | undefined)?.data?.type ?? 'kv';
  } catch (error) {
    if (!isVaultError(error) || call.signal?.aborted) throw error;
    return isBlocked(error) ? 'kv' : undefined;
  }
}
