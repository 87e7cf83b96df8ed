import type { OptionTable } from '../../core/options/table.ts';
import type { Secret } from '../../core/secret.ts';
import type { MountOption } from '../../session/methods/login-options.ts';
import type { Environment } from '../environment/environment.ts';

/** AWS credentials, with the property names of the AWS SDK. */
export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string | Secret;
  readonly sessionToken?: string | Secret | undefined;
}

export interface AwsMethodOptions extends MountOption {
  /** The role to log in with. Default: the name of the IAM user or role. */
  readonly role?: string | undefined;
  /**
   * The `iam_server_id_header_value` of the mount. It prevents the signed request from being replayed against
   * another server.
   */
  readonly serverId?: string | undefined;
  /**
   * The `sts_region` of the mount, not the region of this process. Default: the global endpoint, as on the
   * server.
   */
  readonly region?: string | undefined;
  /** AWS credentials, or a function that returns them for every login, such as `fromIni()` of the AWS SDK. */
  readonly credentials?: AwsCredentials | (() => AwsCredentials | Promise<AwsCredentials>) | undefined;
  /**
   * The URL of STS. Default: the endpoint of `region`. To exchange a web identity token, the default is the
   * endpoint of `AWS_REGION`.
   */
  readonly stsAddress?: string | undefined;
  /**
   * The URL of the EC2 metadata service. Default: `AWS_EC2_METADATA_SERVICE_ENDPOINT`, or
   * `http://169.254.169.254`.
   */
  readonly metadataAddress?: string | undefined;
  /** The URL of the ECS container agent. Default `http://169.254.170.2`. */
  readonly containerAddress?: string | undefined;
  /** The environment variables to read. Default `process.env`. */
  readonly environment?: Environment | undefined;
}

export const awsOptions: OptionTable<AwsMethodOptions> = {
  role: 'value',
  serverId: 'value',
  region: 'value',
  credentials: 'value',
  stsAddress: 'value',
  metadataAddress: 'value',
  containerAddress: 'value',
  environment: 'value',
  mount: 'value',
};
