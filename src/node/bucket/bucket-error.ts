import {
  InvalidRequestError,
  NotFoundError,
  PermissionDeniedError,
  ResponseError,
  ServerError,
  UnsupportedByServerError,
} from '../../http/errors/error-from-response.ts';
import type { BucketAddress } from './bucket-address.ts';
import { denialCause, missingPermission } from './denial-cause.ts';
import { textOf } from './xml.ts';

export interface ErrorResponse {
  readonly route: string;
  readonly attempts: number;
  /** The IAM action that the request needs. */
  readonly permission: string;
  readonly status: number;
  readonly header: (name: string) => string | undefined;
  readonly xml: string;
  /** How far the server's clock is ahead of ours. */
  readonly skewMs: number;
}

const allowedSkewMs = 900_000;
const transient =
  /^(?:BadDigest|XAmzContentSHA256Mismatch|IncompleteBody|RequestTimeout|ConditionalRequestConflict|OperationAborted|KMS\.ThrottlingException)$/;

/**
 * Converts an S3 error response to an error. The server's message is never quoted, because it can contain a
 * session token.
 */
export function bucketError(response: ErrorResponse, address: BucketAddress): ResponseError {
  const { route, attempts, status, header, xml } = response;
  const code = safeIdentifier(textOf(xml, 'Code')) ?? '';
  const errors = code === '' ? [] : [code];
  const requestId = header('x-amz-request-id');
  const fields = { route, attempts, status, errors, warnings: [], node: address.origin, requestId };

  const setting = wrongSetting(response, code, address);
  if (setting !== undefined) return new InvalidRequestError('INVALID_REQUEST', fields, setting);
  const credentialsAdvice = wrongCredentials(status, code);
  if (credentialsAdvice !== undefined)
    return new InvalidRequestError('CREDENTIALS_REJECTED', fields, credentialsAdvice);
  const cause = denialCause(code, textOf(xml, 'Message') ?? '', response.permission);
  if (status === 403)
    return new PermissionDeniedError(
      'PERMISSION_DENIED',
      fields,
      cause ?? missingPermission(code, response.permission),
    );
  if (status === 404) return new NotFoundError('NOT_FOUND', fields, notFoundAdvice(code, address));
  if (status === 501) {
    const advice = 'the server lacks a feature; see "encryption", "lock" and "allowUnconditionalWrites"';
    return new UnsupportedByServerError('UNSUPPORTED_BY_SERVER', fields, advice);
  }
  if (status >= 500 || [200, 408, 429].includes(status) || transient.test(code))
    return new ServerError('SERVER_ERROR', fields, `${address.origin} failed; try again later`, {
      retryable: true,
    });
  return new InvalidRequestError('INVALID_REQUEST', fields, cause ?? `see the log of ${address.origin}`);
}

/** Returns whether the error is a response with one of these HTTP statuses or S3 error codes. */
export function isS3Error(error: unknown, ...statusesOrCodes: readonly (number | string)[]): boolean {
  return (
    error instanceof ResponseError &&
    statusesOrCodes.some(one => one === error.status || one === error.errors[0])
  );
}

/** Returns a `catch` handler that turns these HTTP statuses or S3 error codes into `undefined`. */
export function ignoreS3Errors(
  ...statusesOrCodes: readonly (number | string)[]
): (error: unknown) => undefined {
  return error => {
    if (!isS3Error(error, ...statusesOrCodes)) throw error;
    return undefined;
  };
}

function wrongSetting(
  { status, header, xml, skewMs }: ErrorResponse,
  code: string,
  address: BucketAddress,
): string | undefined {
  if (code === 'RequestTimeTooSkewed' || ([400, 403].includes(status) && Math.abs(skewMs) > allowedSkewMs)) {
    const minutes = Math.round(Math.abs(skewMs) / 60_000);
    return `the clock of this machine is ${minutes} minutes ${skewMs > 0 ? 'behind' : 'ahead of'} the server's; set the right time`;
  }
  const redirects = status >= 300 && status < 400;
  if (redirects || /^(?:AuthorizationHeaderMalformed|InvalidRegion|IllegalLocationConstraint)/.test(code)) {
    const region = safeIdentifier(header('x-amz-bucket-region') ?? textOf(xml, 'Region')) ?? address.region;
    if (region === address.region) return 'the bucket is not served here; check "region" and "endpoint"';
    return `the bucket is in the region ${region}, not in ${address.region}; set "region"`;
  }
  if (status < 500 && /^kms/i.test(code) && !transient.test(code))
    return 'the KMS rejected its key; check "encryption.keyId", and that the key exists and is enabled';
  return undefined;
}

function wrongCredentials(status: number, code: string): string | undefined {
  if (code === 'InvalidAccessKeyId')
    return 'the server does not know this access key; check it, and "endpoint"';
  if (code === 'SignatureDoesNotMatch') return 'the secret key is wrong, or a proxy changed the request';
  if (/^(?:Expired|Invalid)Token/.test(code))
    return 'the session token is wrong or has expired; get new keys';
  if (status === 401) return 'the server rejected these keys; check them, and "endpoint"';
  return undefined;
}

function notFoundAdvice(code: string, { origin, bucket }: BucketAddress): string {
  if (code === 'NoSuchBucket') return `${origin} has no bucket ${bucket}; create it, or check "bucket"`;
  if (code === 'NoSuchUpload') return 'the unfinished upload was removed; take the backup again';
  return 'it does not exist; check "endpoint" and "folder"';
}

function safeIdentifier(text: string | undefined): string | undefined {
  return /^[\w.:-]{1,64}$/.test(text ?? '') ? text : undefined;
}
