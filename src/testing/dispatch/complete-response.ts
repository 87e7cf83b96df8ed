import type { LogicalResponse, SecretLease } from '../endpoint/logical-response.ts';
import { login } from '../server/login.ts';
import { wrapAnswer } from '../server/wrapping.ts';
import { Refusal, refuse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import type { LogicalExchange } from './logical-exchange.ts';
import { envelope, isEmptyList } from './write-response.ts';

/** Makes the token of a login and the lease of a secret, which the endpoint only describes. */
export function issueWhatWasGranted(exchange: LogicalExchange, answer: LogicalResponse): LogicalResponse {
  const { core, input, request } = exchange;
  const granted = answer.login ? login(core, request, answer, answer.login) : answer;
  if (!granted.lease) return granted;
  if (core.namespace.path !== '') throw new UnsupportedByFake(`a lease in a namespace, on ${input.path}`);
  return withLease(exchange, granted, granted.lease);
}

function withLease(
  { caller, core, request }: LogicalExchange,
  { lease: _lease, ...answer }: LogicalResponse,
  asked: SecretLease,
): LogicalResponse {
  if (caller === undefined) throw new Refusal(403, 'permission denied');
  const { lease, warnings } = core.leases.issue(request, caller, asked);
  return {
    ...answer,
    leaseId: lease.id,
    renewable: lease.renewable,
    leaseDuration: lease.ttl,
    warnings: [...(answer.warnings ?? []), ...warnings],
  };
}

/** Puts an answer behind a single-use token, as `X-Vault-Wrap-TTL` asks. */
export function wrap(
  exchange: LogicalExchange,
  answer: LogicalResponse,
): NonNullable<LogicalResponse['wrapInfo']> {
  if (isEmptyList(exchange, answer)) throw refuse('unsupported path', 404);
  if (exchange.input.wrapFormat === 'jwt') throw new UnsupportedByFake('X-Vault-Wrap-Format: jwt');
  const body = answer.raw
    ? Buffer.from(answer.raw.body).toString()
    : envelope(exchange, { ...answer, onTop: false });
  return wrapAnswer(exchange.core, exchange.request, answer, body);
}

/** An empty list has no `keys`. */
export function withoutEmptyKeys(answer: LogicalResponse): LogicalResponse {
  const keys = answer.data?.['keys'];
  if (!Array.isArray(keys) || keys.length > 0) return answer;
  const { keys: _none, ...data } = answer.data ?? {};
  return { ...answer, data };
}
