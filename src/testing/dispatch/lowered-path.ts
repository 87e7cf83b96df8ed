import type { Mount } from '../records/mount.ts';
import type { ServerCore } from '../server/server-core.ts';

/** The start of a path that holds a name, by the type of its mount. */
const names: Readonly<Record<string, RegExp>> = {
  approle: /^role\/[^/]+/,
  cert: /^(?:certs|crls)\/[^/]+$/,
  kubernetes: /^role\/[^/]+$/,
  pki: /^(?:issuer|key)\/[Dd][Ee][Ff][Aa][Uu][Ll][Tt](?=$|\/(?:issue|sign|revoke|resign-crls))/,
  system: /^(?:policy|policies\/acl)\/.+/,
  userpass: /^users\/[^/]+$/,
};

/** Returns the mount of a request, and the path that the server checks against policies, audits and serves. */
export function resolveMount(
  core: ServerCore,
  sent: string,
): { readonly mount: Mount | undefined; readonly path: string } {
  const isUnloaded = core.namespace.path !== '' && core.namespaces.closure(core.namespace) === 'unloaded';
  const mount = isUnloaded ? undefined : core.mounts.matching(sent);
  return { mount, path: mount && core.facts.lowersNames ? loweredPath(mount, sent) : sent };
}

function loweredPath(mount: Mount, path: string): string {
  const name = names[mount.type.replace(/^ns_/, '')];
  if (name === undefined || !path.startsWith(mount.path)) return path;
  return mount.path + path.slice(mount.path.length).replace(name, start => start.toLowerCase());
}
