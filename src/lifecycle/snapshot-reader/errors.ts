import { isVaultError, VaultError } from '../../core/errors.ts';
import { hideCredentials } from '../../http/errors/describe-request.ts';
import {
  NotFoundError,
  type ResponseErrorFields,
  SealedError,
} from '../../http/errors/error-from-response.ts';

export const where = 'openSnapshot';

export function unknownLayout(record: string, problem = 'has an unknown form'): VaultError {
  return new VaultError(
    'UNSUPPORTED_BY_SERVER',
    `${where}: unknown layout: the record ${JSON.stringify(record)} ${problem}; read this snapshot on a server, with restoreDrill`,
  );
}

export function damagedRecord(record: string, problem = 'does not match its authentication tag'): VaultError {
  return new VaultError(
    'SNAPSHOT_INVALID',
    `${where}: damaged record: ${JSON.stringify(record)} ${problem}; other records may still be readable, and an earlier backup may have this one`,
  );
}

/**
 * Returns the error from reading one record instead of throwing it, so that one bad record does not fail the
 * others.
 */
export async function catchRecordError<Value>(work: () => Promise<Value>): Promise<Value | VaultError> {
  try {
    return await work();
  } catch (error) {
    if (isVaultError(error, 'SNAPSHOT_INVALID') || isVaultError(error, 'UNSUPPORTED_BY_SERVER')) return error;
    throw error;
  }
}

/** Returns the values, or throws the first problem among them. */
export function throwFirstError<Value>(all: readonly (Value | VaultError)[]): Value[] {
  return all.map(one => {
    if (one instanceof VaultError) throw one;
    return one;
  });
}

export function notFound(problem: string): NotFoundError {
  return new NotFoundError('NOT_FOUND', responseFields(404), hideCredentials(problem));
}

export function sealedNamespace(path: string): SealedError {
  const problem = `the namespace ${path} has a seal of its own; pass its shares in "namespaceShares"`;
  return new SealedError('NAMESPACE_SEALED', responseFields(503), problem);
}

/** Errors with these codes must have the fields of an HTTP response, although no request was sent. */
function responseFields(status: number): ResponseErrorFields {
  return {
    route: 'snapshot',
    node: 'snapshot',
    status,
    errors: [],
    warnings: [],
    attempts: 1,
    requestId: undefined,
  };
}
