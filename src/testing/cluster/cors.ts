import type { WireRequest, WireResponse } from '../wire/message.ts';
import { emptyReply, errorsReply } from '../wire/reply.ts';
import type { FakeNode } from './world.ts';

export type CorsConfig = {
  readonly allowed_origins: readonly string[];
  readonly allowed_headers: readonly string[];
};

export const corsKey = 'core/cors/config';

/** The CORS decision for a request: a response to send immediately, or headers to add to any response. */
export interface CorsVerdict {
  readonly instead?: WireResponse;
  readonly headers: WireResponse['headers'];
}

const nothing: CorsVerdict = { headers: [] };

/** Checks the `Origin` of a request. A sealed server has no rules. */
export function corsVerdict(node: FakeNode, wire: WireRequest): CorsVerdict {
  const origin = wire.headers['origin'] ?? '';
  if (origin === '' || node.state.sealed || node.group === undefined) return nothing;
  const config = node.group.store.get<CorsConfig>(corsKey);
  if (config === undefined) return nothing;
  const { allowed_origins, allowed_headers } = config;
  if (!allowed_origins.includes('*') && !allowed_origins.includes(origin))
    return { instead: errorsReply(403, 'origin not allowed'), headers: [] };
  const headers: WireResponse['headers'] = [
    ['Access-Control-Allow-Origin', origin],
    ['Vary', 'Origin'],
  ];
  if (wire.method !== 'OPTIONS') return { headers };
  const { openbao } = node.world.facts;
  const methods = [
    'DELETE',
    'GET',
    'OPTIONS',
    'POST',
    'PUT',
    ...(openbao ? ['LIST', 'SCAN'] : ['PATCH', 'LIST']),
  ];
  if (!methods.includes(wire.headers['access-control-request-method'] ?? ''))
    return { instead: without(emptyReply(405), 'Content-Type'), headers: [] };
  return {
    instead: without(emptyReply(200), 'Content-Type', 'Strict-Transport-Security'),
    headers: [
      ...headers,
      ['Access-Control-Allow-Headers', allowed_headers.join(',')],
      ['Access-Control-Allow-Methods', methods.join(',')],
      ['Access-Control-Max-Age', '300'],
    ],
  };
}

function without(response: WireResponse, ...names: readonly string[]): WireResponse {
  return { ...response, headers: response.headers.filter(([name]) => !names.includes(name)) };
}
