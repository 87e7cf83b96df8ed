import { namespaceKeys } from '../cluster/namespace-seals.ts';
import { ignoredNames } from '../endpoint/convert-fields.ts';
import type { Call } from '../endpoint/engine.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import { frameWarnings } from '../endpoint/parameter-warnings.ts';
import { endpointOf } from '../endpoint/route-index.ts';
import { checkOwnSeal } from '../server/in-namespace.ts';
import { ErrorResponse, errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { helpResponse } from './help/path-help.ts';
import type { Hit, LogicalExchange } from './logical-exchange.ts';

/** Calls the endpoint that the path routes to. Throws an `ErrorResponse` if there is none. */
export function runEndpoint(exchange: LogicalExchange): LogicalResponse | undefined {
  const { core, hit, input, mount, node, operation, wire } = exchange;
  const { path } = input;
  if (mount === undefined || isAboutClosedNamespace(exchange))
    throw errorResponse(`no handler for route ${JSON.stringify(path)}. route entry not found.`, 404);
  if (mount.dead)
    throw errorResponse(
      `no handler for route ${JSON.stringify(path)}. route entry found, but backend is nil.`,
      404,
    );
  if (mount.tainted) {
    const what = core.facts.openbao
      ? ` on namespace ${JSON.stringify(core.namespace.path)}. route entry or namespace`
      : '. route entry';
    throw errorResponse(`no handler for route ${JSON.stringify(path)}${what} is tainted.`, 404);
  }
  const engine = core.servingEngineOf(mount, path);
  if (engine === undefined) throw new UnsupportedByFake(`${wire.method} /${path} (a ${mount.type} mount)`);
  const isStub = core.stubOf(mount, path) !== undefined;
  if (operation === 'help') {
    const { facts } = node;
    const { storageType, diagnostics } = node.world;
    return helpResponse({
      facts,
      mount,
      engine,
      path: path.slice(mount.path.length),
      storageType,
      isStub,
      hasRawStorage: diagnostics.rawStorage,
    });
  }
  if (core.namespace.path !== '') checkOwnSeal(path, namespaceKeys(node, core) !== undefined);
  if (hit.kind === 'hit') {
    if (core.facts.vault2 && !isStub) checkNewFields(exchange);
    const response = hit.endpoint.run(exchange.callWith(checkedInput(exchange, hit)));
    return withParameterWarnings(exchange, hit, response);
  }
  if (engine.unmatched && operation !== 'header') return engine.unmatched(exchange.callWith(input.data));
  if (hit.kind === 'no-path' && !engine.unmatched) throw multiErrorResponse('unsupported path', 404);
  throw endpointOf(hit)?.unauthenticated
    ? errorResponse('unsupported operation', 405)
    : multiErrorResponse('unsupported operation', 405);
}

/** Whether a request is about a token of a sealed namespace. */
function isAboutClosedNamespace({ core, input }: LogicalExchange): boolean {
  const { path, data } = input;
  if (!/^auth\/token\/(lookup|renew|revoke)$/.test(path) || !core.namespaces.any) return false;
  const { token } = data;
  const entry = typeof token === 'string' ? core.tokens.find(token) : undefined;
  return entry !== undefined && core.namespaces.closure(entry.namespace) !== 'open';
}

/** Vault 2 has fields for aliases that the fake shows empty and does not apply. */
function checkNewFields({ input: { data, path }, mount }: LogicalExchange): void {
  const ofAlias = /^identity\/(entity-)?alias/.test(path) ? ['external_id', 'issuer'] : [];
  const names = mount?.class === 'auth' ? ['alias_metadata'] : ofAlias;
  const set = names.find(name => Object.keys(data[name] ?? {}).length > 0);
  if (set !== undefined) throw new UnsupportedByFake(`${set} of /${path}`);
}

function checkedInput(exchange: LogicalExchange, hit: Hit): Call['input'] {
  try {
    return exchange.inputFor(hit);
  } catch (error) {
    throw error instanceof ErrorResponse ? errorResponse(`Field validation failed: ${error.text}`) : error;
  }
}

/** Adds warnings about the parameters that the endpoint ignored, and those that the path replaced. */
function withParameterWarnings(
  { input: { data } }: LogicalExchange,
  { endpoint, params }: Hit,
  response: LogicalResponse | undefined,
): LogicalResponse | undefined {
  const names = Object.keys(data);
  if (response === undefined || response.raw || names.length === 0) return response;
  const replaced = names.filter(name => Object.hasOwn(params, name)).sort();
  const ignored = endpoint.freeForm
    ? []
    : ignoredNames(endpoint.fields, data).filter(name => !Object.hasOwn(params, name));
  const warnings = frameWarnings(ignored, replaced);
  return warnings.length === 0
    ? response
    : { ...response, warnings: [...(response.warnings ?? []), ...warnings] };
}
