import { coreOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../endpoint/engine.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import type { Covering } from '../endpoint/route-coverage.ts';
import type { TokenEntry } from '../records/token.ts';
import { isUsedUp } from '../server/used-up.ts';
import type { Json } from '../wire/json.ts';
import { anyNames } from '../wire/null-prototype.ts';
import { errorResponse, multiErrorResponse } from '../wire/server-error.ts';

const pathFields = { paths: 'comma-strings', path: 'comma-strings' } as const;

/** The routes of the contract that this table implements. */
export type CapabilityRoutes = `${string} /sys/capabilities${string}`;

const routes = endpoints({
  'POST /sys/capabilities-self': {
    fields: { ...pathFields, token: 'string' },
    run: call => capabilities(call, call.caller, call.input),
  },
  'POST /sys/capabilities': {
    fields: { ...pathFields, token: 'string' },
    run(call) {
      const { token = '' } = call.input;
      if (token === '') throw multiErrorResponse('no token found');
      const paths = requestedPaths(call.input);
      const entry = coreOf(call).tokens.find(token);
      const unreadable = entry && coreOf(call).namespaces.unreadable(entry.namespace);
      if (unreadable) throw multiErrorResponse(unreadable, 503);
      if (entry === undefined) throw multiErrorResponse('invalid token', 400);
      return capabilities(call, entry, { paths });
    },
  },
  'POST /sys/capabilities-accessor': {
    fields: { ...pathFields, accessor: 'string' },
    run(call) {
      const { accessor = '' } = call.input;
      if (accessor === '') throw errorResponse('missing accessor');
      const entry = coreOf(call).tokens.findByAccessor(accessor);
      if (entry === undefined) throw multiErrorResponse('invalid accessor', 400);
      return capabilities(call, entry, call.input);
    },
  },
}) satisfies Covering<CapabilityRoutes>;

export const capabilityRoutes: RouteTable = routes;

interface PathsInput {
  readonly paths?: readonly string[];
  readonly path?: readonly string[];
}

function requestedPaths(input: PathsInput): readonly string[] {
  const paths = input.paths?.length ? input.paths : (input.path ?? []);
  if (paths.length === 0) throw errorResponse('paths must be supplied');
  return paths;
}

function capabilities(call: Pick<Call, 'core'>, entry: TokenEntry, input: PathsInput): LogicalResponse {
  const core = coreOf(call);
  const acl = core.acl(entry);
  const capabilitiesAt = (path: string): readonly string[] => {
    const within = core.pathFor(entry, path);
    return within === undefined ? ['deny'] : acl.capabilities(within);
  };
  const paths = requestedPaths(input);
  if (paths.includes('')) throw multiErrorResponse('missing path', 400);
  if (isUsedUp(entry) || core.of(entry.namespace).identity.isDenied(entry.entity_id))
    throw multiErrorResponse('invalid token', 400);
  const data = anyNames<Json>();
  for (const path of paths) data[path] = capabilitiesAt(path.replace(/^\//, ''));
  const [only] = paths;
  if (paths.length === 1 && only !== undefined) data['capabilities'] = data[only] ?? [];
  return { data, onTop: true };
}
