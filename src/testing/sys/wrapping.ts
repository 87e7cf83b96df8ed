import { coreOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../endpoint/engine.ts';
import type { Covering } from '../endpoint/route-coverage.ts';
import type { TokenEntry } from '../records/token.ts';
import { keepWrapped, wrappedBy, wrappingToken } from '../server/wrapping.ts';
import { goTime } from '../wire/go-time.ts';
import { errorResponse, multiErrorResponse } from '../wire/server-error.ts';

/** The routes of the contract that this table implements. */
export type WrappingRoutes = `${string} /sys/wrapping/${string}`;

const routes = endpoints({
  'POST /sys/wrapping/wrap': {
    fields: {},
    freeForm: true,
    run(call) {
      if (call.request.wrapTtl === 0) throw errorResponse('endpoint requires response wrapping to be used');
      return { data: call.input as Record<string, never> };
    },
  },
  'POST /sys/wrapping/lookup': {
    fields: { token: 'string' },
    unauthenticated: true,
    run: call => lookup(call, call.input.token),
  },
  'GET /sys/wrapping/lookup': {
    fields: { token: 'string' },
    unauthenticated: true,
    run: call => lookup(call, call.input.token),
  },
  'POST /sys/wrapping/unwrap': {
    fields: { token: 'string' },
    run(call) {
      const core = coreOf(call);
      // The header has spent the token's only use, and the body needs another.
      if (call.input.token === call.request.clientToken) {
        throw multiErrorResponse(
          "error decrementing wrapping token's use-count: invalid token entry provided for use count decrementing",
        );
      }
      const entry = wrappingTokenOf(call, call.input.token);
      const wrapped = wrappedBy(core, entry);
      core.of(entry.namespace).store.delete(`sys/wrapping/${entry.id}`);
      if (entry.id !== call.caller.id) core.tokens.revoke(entry);
      const raw = { contentType: 'application/json', body: Buffer.from(wrapped.body) };
      return { raw, ...(wrapped.status !== undefined && { status: wrapped.status }) };
    },
  },
  'POST /sys/wrapping/rewrap': {
    fields: { token: 'string' },
    run(call) {
      const core = coreOf(call);
      const entry = wrappingTokenOf(call, call.input.token);
      const wrapped = { ...wrappedBy(core, entry), creation_time: goTime(core.now()) };
      core.tokens.revoke(entry);
      return { wrapInfo: keepWrapped(core, call.request, wrapped) };
    },
  },
}) satisfies Covering<WrappingRoutes>;

export const wrappingRoutes: RouteTable = routes;

function lookup(
  call: Parameters<typeof coreOf>[0] & { request: { clientToken: string } },
  token: string | undefined,
) {
  const core = coreOf(call);
  const wrapped = wrappedBy(core, wrappingToken(core, call.request.clientToken, token));
  const { creation_path, creation_time, ttl } = wrapped;
  return { data: { creation_path, creation_time, creation_ttl: ttl } };
}

/** The caller's own token, or the one in the body. This request already used up the caller's. */
function wrappingTokenOf(
  call: Pick<Call, 'core' | 'caller' | 'request'>,
  inBody: string | undefined,
): TokenEntry {
  const own = inBody === undefined || inBody === '';
  return own ? call.caller : wrappingToken(coreOf(call), call.request.clientToken, inBody);
}
