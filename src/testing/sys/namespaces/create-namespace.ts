import type { NamespaceEntry } from '../../server/namespace-store.ts';
import { PolicyStore } from '../../server/policy-store.ts';
import type { ServerCore } from '../../server/server-core.ts';
import { errorResponse } from '../../wire/server-error.ts';

const reserved = ['audit', 'auth', 'cubbyhole', 'identity', 'root', 'sys'];

/** Validates the name of a namespace within its parent. Throws an `ErrorResponse`. */
export function checkNamespaceName(name: string): string {
  if (name.includes('/')) throw errorResponse('namespace name cannot contain /');
  if (reserved.includes(name)) {
    throw errorResponse(
      `${JSON.stringify(`${name}/`)} is a reserved path and cannot be used as a namespace name`,
    );
  }
  if (/\s/.test(name)) {
    throw errorResponse(
      `${JSON.stringify(name)} contains space characters that cannot be used in a namespace name`,
    );
  }
  const wildcard = /[*+]/.exec(name)?.[0];
  if (wildcard !== undefined) {
    throw errorResponse(
      `${JSON.stringify(name)} contains wildcard characters that cannot be used in a namespace name: '${wildcard}'`,
    );
  }
  return name;
}

/** Creates a namespace with its first mounts and policies. */
export function createNamespace(
  parent: ServerCore,
  name: string,
  metadata: NamespaceEntry['custom_metadata'],
  isSealable = false,
): NamespaceEntry {
  const { random, namespaces } = parent;
  const taken = parent.mounts.all().find(({ path }) => path.startsWith(`${name}/`));
  if (taken) throw errorResponse(`new namespace conflicts with existing mount: ${taken.path}`);
  const entry: NamespaceEntry = {
    id: random.base62(6),
    path: `${parent.namespace.path}${name}/`,
    uuid: random.uuid(),
    custom_metadata: metadata,
    unlockKey: null,
  };
  namespaces.put(entry);
  setUpNamespace(parent.of(entry), isSealable);
  return entry;
}

/**
 * The mounts of a namespace with its own seal are loaded when it is unsealed, and then lack their passthrough
 * headers.
 */
function setUpNamespace(core: ServerCore, isSealable: boolean): void {
  PolicyStore.setUp(core.store, core.facts, core.now());
  const plain = { default_lease_ttl: 0, max_lease_ttl: 0, force_no_cache: false };
  const accessor = (type: string): string => `${type}_${core.random.hex(8)}`;
  core.mounts.add({
    path: 'cubbyhole/',
    type: 'ns_cubbyhole',
    accessor: accessor('cubbyhole'),
    description: 'per-token private secret storage',
    local: true,
    config: plain,
  });
  core.mounts.add({
    path: 'identity/',
    type: 'ns_identity',
    accessor: accessor('identity'),
    description: 'identity store',
    config: isSealable ? plain : { ...plain, passthrough_request_headers: ['Authorization'] },
  });
  core.mounts.add({
    path: 'sys/',
    type: 'ns_system',
    accessor: accessor('system'),
    description: 'system endpoints used for control, policy and debugging',
    seal_wrap: true,
    config: isSealable ? plain : { ...plain, passthrough_request_headers: ['Accept'] },
  });
  core.mounts.add({
    path: 'auth/token/',
    type: 'ns_token',
    accessor: accessor('auth_token'),
    description: 'token based credentials',
    config: { ...plain, token_type: 'default' },
  });
}
