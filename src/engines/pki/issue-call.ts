import { type Duration, durationMs } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { Call } from '../../http/request/call.ts';
import type { CertificateRequest, NameList, PkiIssueRequest } from './pki-types.ts';

export const signedFields: readonly string[] = [
  'data.certificate',
  'data.issuing_ca',
  'data.serial_number',
  'data.expiration',
];

export interface IssueCall extends Call {
  readonly body: CertificateRequest;
}

/** The request for a new key and its certificate. */
export function issueCall(params: Call['params'], request: PkiIssueRequest): IssueCall {
  const needs = [...signedFields, 'data.private_key'];
  return { route: 'POST /{+pki}/issue/{role}', params, body: certificateBody(request), needs };
}

/** Validates a request, and returns it in the form that servers accept. */
export function certificateBody(request: CertificateRequest): CertificateRequest {
  checkTtl(request.ttl);
  return { ...request, alt_names: joinNames('alt_names', request.alt_names) };
}

/**
 * Joins a list for a field that servers accept only as a string. An item with a comma is rejected, because it
 * would become two names.
 */
export function joinNames(where: string, names: NameList | undefined): string | undefined {
  if (names === undefined) return undefined;
  // OpenBao silently leaves out a name with a leading space.
  if (typeof names === 'string')
    return names
      .split(',')
      .map(name => name.trim())
      .join(',');
  if (!Array.isArray(names) || names.some(name => typeof name !== 'string' || !/^[^,]+$/.test(name))) {
    throw new InvalidInputError(where, 'must be a list of non-empty strings without commas');
  }
  return names.map(name => name.trim()).join(',');
}

/** Servers round less than a second down to 0, which means the default of the role. */
export function checkTtl(ttl: Duration | undefined): void {
  const ttlMs = durationMs(ttl ?? 0, 'ttl');
  if (ttlMs !== 0 && ttlMs < 1000) throw new InvalidInputError('ttl', 'must be at least one second');
}
