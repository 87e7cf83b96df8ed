import { isVaultError, VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import { buildPath } from '../../http/build-url.ts';
import type { Call } from '../../http/call.ts';
import { parseRoute } from '../../http/route.ts';
import type { CallOptions, Requester } from '../../routes.ts';

type KvVersion = 1 | 2;

const route = 'GET /sys/internal/ui/mounts/{+mount}';

/** The known versions of mounts, for each client. */
const known = new WeakMap<Requester, Map<string, Promise<KvVersion | undefined>>>();

/**
 * Makes sure that a mount has this version of the KV engine, before a request that the other version would
 * misunderstand. Each client asks once for each mount, and again before it throws, because the mount may have been
 * upgraded.
 *
 * Wire: `GET /sys/internal/ui/mounts/{mount}`. Token: any that has access to the mount; this does not count as a use.
 * Retried: yes.
 *
 * @param next - The request that follows. If it is invalid, this throws and sends nothing.
 * @throws {@link VaultError} `UNSUPPORTED_BY_SERVER`.
 */
export async function requireVersion(
  client: Requester,
  mount: string,
  version: KvVersion,
  next: Call,
): Promise<void> {
  buildPath(parseRoute(next.route), next.params, undefined);
  const found = await kvVersion(client, mount, next, version);
  if (found !== undefined && found !== version) throw wrongVersion(version);
}

/**
 * Returns the version of a KV engine, or `undefined` if the token may not know it.
 *
 * @param expected - Asks the server again if the version that the client remembers is another one.
 */
export async function kvVersion(
  client: Requester,
  mount: string,
  { signal, timeoutMs, route: where = route }: CallOptions & { readonly route?: string } = {},
  expected?: KvVersion,
): Promise<KvVersion | undefined> {
  const mounts = known.get(client) ?? new Map<string, Promise<KvVersion | undefined>>();
  known.set(client, mounts);
  const before = mounts.get(mount);
  const remembered = before && (await waitFor(before, { signal, where }));
  if (remembered !== undefined && remembered === (expected ?? remembered)) return remembered;
  const asking = askVersion(client, mount, timeoutMs);
  mounts.set(mount, asking);
  const forget = (found?: KvVersion): void => {
    if (found === undefined && mounts.get(mount) === asking) mounts.delete(mount);
  };
  asking.then(forget, () => forget());
  return await waitFor(asking, { signal, where });
}

/** Returns `undefined` if the token may not know. The next request then shows what it may do. */
async function askVersion(
  client: Requester,
  mount: string,
  timeoutMs: number | undefined,
): Promise<KvVersion | undefined> {
  try {
    const { body } = await client.send({ route, params: { mount }, timeoutMs });
    const { data } = (body ?? {}) as { data?: { options?: { version?: unknown } | null } | null };
    return !data ? undefined : data.options?.version === '2' ? 2 : 1;
  } catch (error) {
    if (isVaultError(error) && untold.has(error.code)) return undefined;
    throw error;
  }
}

const untold: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'PERMISSION_DENIED',
  'NOT_FOUND',
  'UNSUPPORTED_BY_SERVER',
]);

/** Returns the error of a method for the other version. */
export function wrongVersion(wanted: KvVersion, what = ''): VaultError {
  const message =
    wanted === 2
      ? `vault.kv: this mount is not a KV engine of version 2${what}; use vault.kv1 for version 1`
      : `vault.kv1: this mount is a KV engine of version 2${what}; use vault.kv`;
  return new VaultError('UNSUPPORTED_BY_SERVER', message);
}
