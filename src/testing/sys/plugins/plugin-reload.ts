import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { pluginNames } from '../../server/shipped-plugins.ts';
import { ErrorResponse, errorResponse, multiError } from '../../wire/server-error.ts';

type AnyCall = Pick<Call, 'core' | 'request'>;

/** Mount types that exist once, inside the server. */
const singletons = new Set(['system', 'token', 'identity', 'cubbyhole']);

/** Reloads every mount of a plugin. It has no visible effect. */
export function reloadPlugin(call: AnyCall, plugin: string): LogicalResponse {
  const { facts, mounts } = call.core;
  if (facts.openbao) {
    const shown = JSON.stringify(plugin);
    if (singletons.has(plugin)) throw errorResponse(`singleton plugin cannot be reloaded: ${shown}`);
    const known = [...pluginNames(facts, 'auth'), ...pluginNames(facts, 'secret')];
    if (!known.includes(plugin)) throw errorResponse(`plugin not found in the catalog: ${shown}`);
    return reloaded(call);
  }
  const isMounted = mounts.all().some(({ type }) => type === plugin);
  return { ...reloaded(call), ...(!isMounted && { warnings: ['no plugins were reloaded'] }) };
}

export function reloadMounts(call: AnyCall, paths: readonly string[]): LogicalResponse {
  const { facts, mounts } = call.core;
  const problems: string[] = [];
  for (const path of paths) {
    const full = path.endsWith('/') ? path : `${path}/`;
    const mount = mounts.at(full);
    const shown = JSON.stringify(full);
    if (mount === undefined) problems.push(`cannot fetch mount entry on ${shown}`);
    else if (facts.openbao && singletons.has(mount.type)) {
      const type = JSON.stringify(mount.type);
      problems.push(`cannot reload plugin on ${shown}: singleton plugin cannot be reloaded: ${type}`);
    }
  }
  if (problems.length > 0) throw new ErrorResponse(facts.openbao ? 400 : 500, multiError(...problems));
  return reloaded(call);
}

function reloaded({ request }: AnyCall): LogicalResponse {
  return { data: { reload_id: request.id } };
}
