import { sealNewNamespace } from '../../cluster/namespace-seals.ts';
import { coreOf, nodeOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Endpoint, RouteTable } from '../../endpoint/engine.ts';
import type { NamespaceEntry } from '../../server/namespace-store.ts';
import type { ServerCore } from '../../server/server-core.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { anyNames } from '../../wire/null-prototype.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { encodeShares, readPgpKeys } from '../keys/pgp-shares.ts';
import { checkNamespaceName, createNamespace } from './create-namespace.ts';
import { readNamespaceSeal } from './namespace-seal-config.ts';
import { namespaceSealRoutes } from './namespace-seals.ts';
import { removeNamespace } from './remove-namespace.ts';

const only = ['openbao-2.7', 'openbao-2.6'] as const;

/** OpenBao's namespaces below the current one. Vault's Community edition has none. */
export const namespaceRoutes: RouteTable = {
  ...endpoints({
    'LIST /sys/namespaces': {
      fields: {},
      run(call) {
        const core = withNamespaces(call);
        return listed(core, core.namespaces.childrenOf(core.namespace));
      },
    },
    'SCAN /sys/namespaces': {
      fields: {},
      only,
      run(call) {
        const core = coreOf(call);
        const below = core.namespaces.below(core.namespace);
        return below.length === 0 ? { data: {}, listsOther: true } : listed(core, below);
      },
    },
    'GET /sys/namespaces/{+path}': {
      fields: {},
      only,
      run(call) {
        const entry = named(call, call.params.path);
        return entry && { data: shown(entry) };
      },
    },
    'POST /sys/namespaces/{+path}': {
      fields: { custom_metadata: 'map', seal: 'string', pgp_keys: 'comma-strings' },
      only,
      run(call) {
        const core = coreOf(call);
        const { seal, pgp_keys: pgpKeys = [] } = call.input;
        const metadata = texts(call.input.custom_metadata ?? {});
        const known = named(call, call.params.path);
        const config = seal === undefined ? undefined : readNamespaceSeal(seal, pgpKeys);
        if (known === undefined) {
          const created = createNamespace(core, call.params.path, metadata, config !== undefined);
          if (config === undefined) return { data: shown(created) };
          const shares = sealNewNamespace(nodeOf(call), core, created, config);
          const given = encodeShares(nodeOf(call), shares, readPgpKeys(pgpKeys));
          if ('problem' in given) {
            removeNamespace(nodeOf(call), core, created);
            throw errorResponse(
              `failed to initialize namespace barrier: failed to generate namespace seal key: ${given.problem}`,
            );
          }
          return {
            data: {
              ...shown(created),
              key_shares: given.shares.map(bytes => bytes.toHex()),
              key_threshold: config.threshold,
            },
          };
        }
        if (config !== undefined) throw errorResponse('cannot modify existing namespace seal config');
        const changed = { ...known, custom_metadata: metadata };
        core.namespaces.put(changed);
        return { data: shown(changed) };
      },
    },
    'PATCH /sys/namespaces/{+path}': {
      fields: { custom_metadata: 'map' },
      only,
      run(call) {
        const core = coreOf(call);
        const known = named(call, call.params.path);
        if (known === undefined) throw errorResponse('namespace not found');
        const patch = call.input.custom_metadata ?? {};
        const kept = Object.entries({ ...known.custom_metadata, ...patch }).filter(
          ([, value]) => value !== null,
        );
        const changed = { ...known, custom_metadata: texts(Object.fromEntries(kept)) };
        core.namespaces.put(changed);
        return { data: shown(changed) };
      },
    },
    'DELETE /sys/namespaces/{+path}': {
      fields: {},
      only,
      run(call) {
        const core = coreOf(call);
        const known = named(call, call.params.path);
        if (known === undefined) return { data: null, warnings: ['requested namespace does not exist'] };
        if (core.namespaces.isSealed(known)) throw errorResponse('namespace is sealed', 503);
        if (core.namespaces.below(known).length > 0) {
          throw errorResponse('unable to delete namespace containing child namespaces');
        }
        removeNamespace(nodeOf(call), core, known);
        return { data: { status: 'in-progress' } };
      },
    },
    'POST /sys/namespaces/api-lock/lock': {
      fields: {},
      run: call => lock(withNamespaces(call), coreOf(call).namespace.path),
    },
    'POST /sys/namespaces/api-lock/lock/{+path}': {
      fields: {},
      run: call => lock(withNamespaces(call), `${coreOf(call).namespace.path}${call.params.path}/`),
    },
    'POST /sys/namespaces/api-lock/unlock': {
      fields: { unlock_key: 'string' },
      run: call => unlock(call, coreOf(call).namespace.path, call.input.unlock_key ?? ''),
    },
    'POST /sys/namespaces/api-lock/unlock/{+path}': {
      fields: { unlock_key: 'string' },
      run: call =>
        unlock(call, `${coreOf(call).namespace.path}${call.params.path}/`, call.input.unlock_key ?? ''),
    },
  }),
  ...namespaceSealRoutes,
  ...onlyEnterpriseHas('GET', 'POST', 'PATCH', 'DELETE'),
};

function named(call: Pick<Call, 'core'>, name: string): NamespaceEntry | undefined {
  const { namespaces, namespace } = coreOf(call);
  return namespaces.at(`${namespace.path}${checkNamespaceName(name)}/`);
}

function listed(core: ServerCore, entries: readonly NamespaceEntry[]) {
  const keyOf = ({ path }: NamespaceEntry): string => path.slice(core.namespace.path.length);
  const info = anyNames<Json>();
  for (const entry of entries) info[keyOf(entry)] = shown(entry);
  return { data: { keys: entries.map(keyOf), key_info: info } };
}

function shown({ custom_metadata, id, path, uuid, unlockKey }: NamespaceEntry): JsonObject {
  return { custom_metadata, id, locked: unlockKey !== null, path, tainted: false, uuid };
}

function texts(metadata: JsonObject): Record<string, string> {
  const result = anyNames<string>();
  for (const [name, value] of Object.entries(metadata)) {
    if (typeof value !== 'string') throw errorResponse('custom_metadata values must be strings');
    result[name] = value;
  }
  return result;
}

function lockable(core: ServerCore, path: string): NamespaceEntry {
  if (path === '') throw errorResponse('root namespace cannot be locked/unlocked');
  const entry = core.namespaces.at(path);
  if (entry === undefined) throw errorResponse('requested namespace does not exist');
  return entry;
}

function lock(core: ServerCore, path: string) {
  const entry = lockable(core, path);
  if (entry.unlockKey !== null) {
    throw errorResponse(`cannot lock namespace ${JSON.stringify(path)}: is already locked`);
  }
  const unlockKey = core.random.base62(24);
  core.namespaces.put({ ...entry, unlockKey });
  return { data: { unlock_key: unlockKey } };
}

/** A caller with `sudo` needs no key. */
function unlock(call: Pick<Call, 'core' | 'hasSudo'>, path: string, key: string) {
  const core = withNamespaces(call);
  const entry = lockable(core, path);
  if (entry.unlockKey === null) throw errorResponse(`namespace ${JSON.stringify(path)} is not locked`);
  const above = core.namespaces.lockedAbove(entry);
  if (above && above.id !== entry.id) {
    throw errorResponse(
      `cannot unlock ${JSON.stringify(path)} with namespace ${JSON.stringify(above.path)} being locked`,
    );
  }
  const bySudo = key === '' && call.hasSudo();
  if (key === '' && !bySudo) throw multiErrorResponse('provided empty key');
  if (!bySudo && key !== entry.unlockKey) throw errorResponse('incorrect unlock key');
  core.namespaces.put({ ...entry, unlockKey: null });
  return bySudo ? { data: null, warnings: ['Namespace unlocked using sudo capabilities'] } : undefined;
}

function withNamespaces(call: Pick<Call, 'core'>): ServerCore {
  if (!call.core.facts.openbao) throw errorResponse('enterprise-only feature', 404);
  return coreOf(call);
}

/** Vault's response for the paths of a single namespace. */
function onlyEnterpriseHas(...methods: readonly string[]): Record<string, Endpoint> {
  const endpoint: Endpoint = {
    fields: {},
    unauthenticated: false,
    sudo: false,
    freeForm: true,
    only: vaultFlavors,
    exists: undefined,
    run() {
      throw errorResponse('enterprise-only feature', 404);
    },
  };
  return Object.fromEntries(methods.map(method => [`${method} /sys/namespaces/{+name}`, endpoint]));
}
