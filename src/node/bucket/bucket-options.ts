import { checkInteger, checkTimeLimit } from '../../core/check-number.ts';
import type { Clock, Random } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { credentialText } from '../../core/secret.ts';
import type { TlsOptions, Transport } from '../../http/transport.ts';
import { checkOptionNames } from '../check-option-names.ts';
import type { AwsMethodOptions } from '../logins/aws-method.ts';

export interface BackupBucketOptions
  extends Pick<AwsMethodOptions, 'stsAddress' | 'metadataAddress' | 'containerAddress' | 'environment'> {
  /** The name of a bucket that exists. */
  readonly bucket: string;
  /** The place in the bucket, such as `vault/prod`. Default: its top. */
  readonly folder?: string | undefined;
  /** Default: `AWS_REGION`, `AWS_DEFAULT_REGION`, or `us-east-1`. */
  readonly region?: string | undefined;
  /** The server, without the bucket. Default: `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL`, or AWS in `region`. */
  readonly endpoint?: string | undefined;
  /** True names the bucket in the path, false in the host. Default: true with an endpoint, or a dot in the name. */
  readonly pathStyle?: boolean | undefined;
  /** Keys, or a function that is called again every minute of use. Default: those that the login `aws` finds. */
  readonly credentials?: AwsMethodOptions['credentials'];
  /** Server-side encryption. Default: that of the bucket. */
  readonly encryption?:
    | { readonly type: 'AES256' | 'aws:kms'; readonly keyId?: string | undefined }
    | undefined;
  /** Object Lock for each new backup, from 1 second to 30 years. Nobody can shorten `COMPLIANCE`. */
  readonly lock?: { readonly mode: 'COMPLIANCE' | 'GOVERNANCE'; readonly forMs: number } | undefined;
  /** Accepts a server without `If-None-Match`. Two runs that write one name at once can then overwrite each other. */
  readonly allowUnconditionalWrites?: boolean | undefined;
  /** Default 8 MiB, at least 5 MiB. An upload holds 4 parts in memory, and has 10 000 at most. */
  readonly partBytes?: number | undefined;
  /** Longest silence of the server in one request. Default 30 000. */
  readonly timeoutMs?: number | undefined;
  readonly tls?: TlsOptions | undefined;
  /** Sends the requests, instead of `nodeTransport`. */
  readonly transport?: Transport | undefined;
  /** Aborts the requests of this store, except those that remove an unfinished upload. */
  readonly signal?: AbortSignal | undefined;
  readonly clock?: Clock | undefined;
  readonly random?: Random | undefined;
}

const known: readonly string[] = [
  'bucket',
  'folder',
  'region',
  'endpoint',
  'pathStyle',
  'credentials',
  'encryption',
  'lock',
  'allowUnconditionalWrites',
  'partBytes',
  'timeoutMs',
  'tls',
  'transport',
  'signal',
  'clock',
  'random',
  'stsAddress',
  'metadataAddress',
  'containerAddress',
  'environment',
] satisfies (keyof BackupBucketOptions)[];

/** 30 years. A date that is passed as `forMs` by mistake is more, and could not be taken back. */
const longestLockMs = 946_728_000_000;

/** Checks all options but those of the address. */
export function checkBucketOptions(options: BackupBucketOptions): void {
  checkOptionNames('backupBucket', options, known);
  const { encryption, lock, partBytes, timeoutMs } = options;
  if (partBytes !== undefined) checkInteger('partBytes', partBytes, { min: 5 << 20, max: 1 << 30 });
  if (timeoutMs !== undefined) checkTimeLimit('timeoutMs', timeoutMs);
  for (const name of ['pathStyle', 'allowUnconditionalWrites'] as const) {
    if (typeof (options[name] ?? false) !== 'boolean')
      throw new InvalidInputError(name, 'must be true or false');
  }
  if (options.tls !== undefined && options.transport !== undefined)
    throw new InvalidInputError('tls', 'has no effect beside "transport"; pass it to nodeTransport');
  if (encryption !== undefined) checkEncryption(encryption);
  if (lock === undefined) return;
  checkOptionNames('lock', lock, ['mode', 'forMs']);
  checkInteger('lock.forMs', lock.forMs, { min: 1000, max: longestLockMs });
  if (lock.mode !== 'COMPLIANCE' && lock.mode !== 'GOVERNANCE')
    throw new InvalidInputError('lock.mode', 'must be "COMPLIANCE" or "GOVERNANCE"');
}

function checkEncryption(encryption: NonNullable<BackupBucketOptions['encryption']>): void {
  checkOptionNames('encryption', encryption, ['type', 'keyId']);
  const { type, keyId } = encryption;
  if (type !== 'AES256' && type !== 'aws:kms')
    throw new InvalidInputError('encryption.type', 'must be "AES256" or "aws:kms"');
  if (keyId === undefined) return;
  credentialText('encryption.keyId', keyId);
  if (type !== 'aws:kms') throw new InvalidInputError('encryption.keyId', 'needs the type "aws:kms"');
}
