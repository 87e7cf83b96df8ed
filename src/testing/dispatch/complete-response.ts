import type { LogicalResponse, SecretLease } from '../endpoint/logical-response.ts';
import { login } from '../server/login.ts';
import { isUsedUp } from '../server/used-up.ts';
import { wrapResponse } from '../server/wrapping.ts';
import { ErrorResponse, errorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import type { LogicalExchange } from './logical-exchange.ts';
import { envelope, isEmptyList } from './write-response.ts';

/** Issues the token of a login and the lease of a secret, which the endpoint only describes. */
export function issueTokenAndLease(exchange: LogicalExchange, response: LogicalResponse): LogicalResponse {
  const { core, request } = exchange;
  const granted = response.login ? login(core, request, response, response.login) : response;
  return granted.lease ? withLease(exchange, granted, granted.lease) : granted;
}

/** A token's last use gets no lease, which would be revoked with the token. Servers apply that to a renewal too. */
export function checkLeaseIsUsable({ caller }: LogicalExchange): void {
  if (caller && isUsedUp(caller)) {
    throw errorResponse(
      'Secret cannot be returned; token had one use left, so leased credentials were immediately revoked.',
    );
  }
}

function withLease(
  { caller, core, request }: LogicalExchange,
  { lease: _lease, ...response }: LogicalResponse,
  requested: SecretLease,
): LogicalResponse {
  if (caller === undefined) throw new ErrorResponse(403, 'permission denied');
  const { lease, warnings } = core.leases.issue(request, caller, requested);
  return {
    ...response,
    leaseId: lease.id,
    renewable: lease.renewable,
    leaseDuration: lease.ttl,
    warnings: [...(response.warnings ?? []), ...warnings],
  };
}

/** Wraps a response in a single-use token, as requested by `X-Vault-Wrap-TTL`. */
export function wrap(
  exchange: LogicalExchange,
  response: LogicalResponse,
): NonNullable<LogicalResponse['wrapInfo']> {
  if (isEmptyList(exchange, response)) throw errorResponse('unsupported path', 404);
  if (exchange.input.wrapFormat === 'jwt') throw new UnsupportedByFake('X-Vault-Wrap-Format: jwt');
  const body = response.raw
    ? Buffer.from(response.raw.body).toString()
    : envelope(exchange, { ...response, onTop: false });
  return wrapResponse(exchange.core, exchange.request, response, body);
}

/** An empty list has no `keys`. */
export function withoutEmptyKeys(response: LogicalResponse): LogicalResponse {
  const keys = response.data?.['keys'];
  if (!Array.isArray(keys) || keys.length > 0) return response;
  const { keys: _none, ...data } = response.data ?? {};
  return { ...response, data };
}
