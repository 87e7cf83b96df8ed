import { InvalidInputError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import type { AuthMethod } from '../../session/methods/auth-method.ts';
import { type MountOption, mountOf, optionalText } from '../../session/methods/login-options.ts';
import { sendLogin } from '../../session/methods/send-login.ts';
import type { Environment } from '../environment/environment.ts';
import { type AwsCredentials, awsCredentialsOf, awsPlacesOf } from './aws-credentials.ts';
import { signAwsRequest } from './sign-aws-request.ts';
import { isAwsRegion } from './sts-address.ts';

export interface AwsMethodOptions extends MountOption {
  /** The role to log in with. Default: the name of the IAM user or role. */
  readonly role?: string | undefined;
  /**
   * The `iam_server_id_header_value` of the mount. It prevents the signed request from being replayed against
   * another server.
   */
  readonly serverId?: string | undefined;
  /** The `sts_region` of the mount, not the region of this process. Default: the global endpoint, as on the server. */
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

const question = 'Action=GetCallerIdentity&Version=2011-06-15';

/**
 * Returns the login method for an AWS IAM identity, for {@link openSession}. It signs a `GetCallerIdentity`
 * request that the server forwards to STS, so the secret key never leaves this process. Without
 * `credentials`, every login looks for credentials in the environment (Lambda), a web identity (EKS), the
 * container agent (ECS, EKS Pod Identity) and the metadata service (EC2).
 *
 * Wire: `POST /auth/{aws}/login`. Token: none. Retried: by the session.
 *
 * @example
 * ```ts
 * await openSession(vault, aws({ role: 'app', serverId: 'vault.example' }));
 * ```
 */
export function aws(options: AwsMethodOptions = {}): AuthMethod {
  const mount = mountOf('aws', options);
  const role = optionalText('role', options.role);
  const serverId = optionalText('serverId', options.serverId);
  const { credentials, region = 'us-east-1' } = options;
  if (!isAwsRegion(region)) throw new InvalidInputError('region', 'must be a name such as eu-west-1');
  const places = awsPlacesOf(options);
  const { host, origin } = new URL(places.stsAddress);
  const headers = {
    'content-type': 'application/x-www-form-urlencoded; charset=utf-8',
    host,
    ...(serverId && { 'x-vault-aws-iam-server-id': serverId }),
  };

  return {
    name: 'aws',
    async login(context) {
      const keys = await awsCredentialsOf(credentials, places, context.signal);
      const signed = signAwsRequest(
        { region, service: 'sts', headers, body: question, nowMs: context.clock.nowMs() },
        keys,
      );
      // The server takes the host from the URL.
      const sent = Object.entries(signed).filter(([name]) => name !== 'host');
      const body = {
        role,
        iam_http_request_method: 'POST',
        iam_request_url: btoa(`${origin}/`),
        iam_request_body: btoa(question),
        // Wrapping a header in a Secret redacts it from errors. STS quotes the session token when it rejects
        // a signature.
        iam_request_headers: Object.fromEntries(
          sent.map(([name, value]) => [
            name,
            /^authorization$|token$/.test(name) ? new Secret(value) : value,
          ]),
        ),
      };
      return await sendLogin(context, { type: 'aws', mount, body });
    },
  };
}
