import { InvalidInputError } from '../../core/errors.ts';
import { rejectKeyMaterial } from '../../core/key-material.ts';
import { providerAddress } from '../logins/provider-request.ts';
import { awsDomainOf, isAwsRegion } from '../logins/sts-address.ts';
import type { BackupBucketOptions } from './bucket-options.ts';

export interface BucketAddress {
  readonly bucket: string;
  readonly region: string;
  readonly origin: string;
  /** `/bucket` for path-style requests, or empty if the bucket is part of the host name. */
  readonly root: string;
  /** The folder with a trailing slash, or empty. */
  readonly prefix: string;
}

/** Resolves the address of the bucket from the options and the environment. */
export function bucketAddress(options: BackupBucketOptions): BucketAddress {
  const {
    bucket,
    environment = process.env,
    region = environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'] || 'us-east-1',
    endpoint = environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL'] || undefined,
  } = options;
  if (typeof bucket !== 'string' || !/^[A-Za-z0-9][\w.-]{2,254}$/.test(bucket))
    throw new InvalidInputError('bucket', 'must be the name of a bucket, without s3:// and without a folder');
  rejectKeyMaterial('bucket', bucket, 'pass the name of a bucket');
  if (typeof region !== 'string' || !(endpoint === undefined ? isAwsRegion(region) : /^[\w-]+$/.test(region)))
    throw new InvalidInputError(
      'region',
      'must be a name such as eu-west-1; outside of AWS, pass "endpoint" too',
    );
  const url = new URL(providerAddress('endpoint', endpoint ?? `https://s3.${region}.${awsDomainOf(region)}`));
  if (url.href !== `${url.origin}/`)
    throw new InvalidInputError('endpoint', 'must have no path; pass "bucket" and "folder" instead');
  // A wildcard certificate does not cover a bucket name that contains a dot.
  const { pathStyle = endpoint !== undefined || /[^a-z0-9-]/.test(bucket) } = options;
  const origin = pathStyle ? url.origin : `${url.protocol}//${bucket}.${url.host}`;
  if (!URL.canParse(origin)) throw new InvalidInputError('pathStyle', 'must be true for an IP address');
  return { bucket, region, origin, root: pathStyle ? `/${bucket}` : '', prefix: prefixOf(options.folder) };
}

function prefixOf(folder = ''): string {
  if (typeof folder !== 'string' || /[\p{Cc}\p{Cs}\\]|(?:^|\/)\.\.?(?:\/|$)/u.test(folder))
    throw new InvalidInputError(
      'folder',
      'must be a path such as vault/prod, without "..", backslashes or line breaks',
    );
  return folder
    .split('/')
    .map(segment => segment && `${segment}/`)
    .join('');
}
