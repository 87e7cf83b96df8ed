import { coreOf } from '../../cluster/node-of.ts';
import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Mount } from '../../records/mount.ts';
import { isAgentRegistry } from '../../server/built-ins.ts';
import { deprecationStatus, shipsWith } from '../../server/shipped-plugins.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { checkPluginVersion, checkTokenKey } from './check-mount-settings.ts';
import { mountConfig } from './mount-config.ts';
import { pathsOf } from './mount-paths.ts';
import { revokeIssued } from './revoke-issued.ts';

interface MountRequest {
  readonly type?: string;
  readonly plugin_name?: string;
  readonly description?: string;
  readonly config?: JsonObject;
  readonly options?: Readonly<Record<string, string>>;
  readonly local?: boolean;
  readonly seal_wrap?: boolean;
  readonly external_entropy_access?: boolean;
}

export function enableMount(
  call: Pick<Call, 'core'>,
  kind: Mount['class'],
  path: string,
  input: MountRequest,
): LogicalResponse | undefined {
  const core = coreOf(call);
  const { facts, mounts } = core;
  const { full } = pathsOf(kind, path);
  const requested = input.type === 'plugin' ? pluginName(input) : (input.type ?? '');
  const config = mountConfig(kind, input.config ?? {}, facts);
  if (requested === '') throw errorResponse('backend type must be specified as a string');
  let type = requested;
  let options = input.options ?? {};
  if (kind === 'secret' && (requested === 'kv-v1' || requested === 'kv-v2')) {
    type = 'kv';
    options = { ...options, version: requested === 'kv-v2' ? '2' : '1' };
  }
  if (type !== 'kv' && (options['version'] ?? '') !== '') {
    const what = kind === 'auth' ? 'auth method' : 'secrets engine';
    throw errorResponse(`${what} ${JSON.stringify(type)} does not allow setting a version`);
  }
  // Servers resolve this legacy name after the check above, so it never takes a version.
  if (kind === 'secret' && requested === 'generic') type = 'kv';
  if (kind === 'secret' && (protectedMount.test(full) || isAgentRegistry(full, core.facts)))
    throw errorResponse(`cannot mount ${JSON.stringify(full)}`);
  if (kind === 'auth' && type === 'token' && facts.openbao) {
    throw errorResponse('token credential backend cannot be instantiated');
  }
  checkNamespaces(call, full);
  const taken = conflict(call, full);
  if (taken !== undefined) {
    throw errorResponse(`path is already in use at ${kind === 'auth' ? taken.slice(5) : taken}`);
  }
  if (kind === 'auth' && type === 'token')
    throw errorResponse('token credential backend cannot be instantiated');
  if (
    kind === 'secret' &&
    (/^(identity|cubbyhole|system|token)$/.test(type) || (facts.vault2 && type === 'agent_registry'))
  ) {
    throw errorResponse(`mount type of ${JSON.stringify(type)} is not mountable`);
  }
  if (!shipsWith(facts, kind, type)) {
    throw errorResponse(`plugin not found in the catalog: ${requested}`);
  }
  const version = String(input.config?.['plugin_version'] ?? '');
  if (version !== '') checkPluginVersion(facts, { class: kind, type }, version, true);
  checkTokenKey(facts, input.config?.['identity_token_key']);
  if (type === 'kv' && !['', '1', '2'].includes(options['version'] ?? ''))
    throw errorResponse('nil backend of type "kv" returned from factory');
  core.loadEngine(kind, type);
  const mount = mounts.add({
    path: full,
    type,
    description: input.description ?? '',
    options,
    config,
    local: input.local ?? false,
    seal_wrap: input.seal_wrap ?? false,
    external_entropy_access: input.external_entropy_access ?? false,
  });
  core.engineOf(mount)?.mounted?.(mounts.storage(mount), core);
  return deprecationStatus(mount.type) === 'deprecated'
    ? { data: null, warnings: ['mount entry associated with deprecated builtin'] }
    : undefined;
}

/** The old way to name a type: `type: "plugin"`, and the name beside it. */
function pluginName({ plugin_name, config }: MountRequest): string {
  const name = config?.['plugin_name'] || plugin_name;
  if (!name) throw errorResponse('plugin_name must be provided for plugin backend');
  return String(name);
}

const protectedMount = /^(sys|auth|audit|identity|cubbyhole)\//;

/** Rejects a mount at the path of a namespace. */
function checkNamespaces(call: Pick<Call, 'core'>, full: string): void {
  const core = coreOf(call);
  if (!core.namespaces.any) return;
  const found = core.namespaces.resolve(core.namespace, full);
  // A server overlooks a sealed namespace, because its mounts are not loaded.
  if (found.namespace.id === core.namespace.id || core.namespaces.isSealed(found.namespace)) return;
  const path = found.namespace.path.slice(core.namespace.path.length);
  throw errorResponse(`existing mount at ${path}${found.rest === '' ? 'auth/token/' : ''}`);
}

/** An existing mount at the same path, above it, or below it. */
function conflict(call: Pick<Call, 'core'>, full: string): string | undefined {
  return coreOf(call)
    .mounts.all()
    .map(mount => mount.path)
    .find(path => full.startsWith(path) || path.startsWith(full));
}

export function disableMount(call: Pick<Call, 'core'>, kind: Mount['class'], path: string): undefined {
  const core = coreOf(call);
  const { full } = pathsOf(kind, path);
  if (kind === 'secret' && (protectedMount.test(full) || isAgentRegistry(full, core.facts)))
    throw errorResponse(`cannot unmount ${JSON.stringify(full)}`);
  if (full === 'auth/token/') throw errorResponse('token credential backend cannot be disabled');
  const mount = core.mounts.at(full);
  if (mount === undefined) return undefined;
  const failure = revokeIssued(core, mount);
  if (failure) throw failure;
  core.mounts.remove(mount);
  return undefined;
}
