import { createPublicKey, subtle, X509Certificate } from 'node:crypto';
import { inspect } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AuthMethod, VaultClient } from '../../../../src/index.ts';
import { isSafeForAgent } from '../../../../src/node/logins/aws-credentials.ts';
import { aws, azure, gcp } from '../../../../src/node/logins/index.ts';
import { signAwsRequest } from '../../../../src/node/logins/sign-aws-request.ts';
import { stsAddressOfPod } from '../../../../src/node/logins/sts-address.ts';
import { failure } from '../../../support/failure.ts';
import { certificateOf, cloudIssuer } from '../../../support/logins/cloud-stand-ins.ts';
import { loginContext } from '../../../support/logins/describe-login.ts';
import { startHttpStandIn } from '../../../support/logins/http-stand-in.ts';
import { temporaryFile } from '../../../support/logins/temporary-file.ts';
import { standInOptions } from './stand-in-options.ts';

/** A cloud stand-in that serves these paths. The options in `at` replace every default address and the environment. */
async function cloud(responses: Readonly<Record<string, unknown>> = {}, status = 200) {
  const server = await startHttpStandIn(({ url: { pathname } }) =>
    pathname in responses ? [status, responses[pathname]] : [404, ''],
  );
  onTestFinished(async () => await server[Symbol.asyncDispose]());
  const { address, requests } = server;
  const at = standInOptions(address);
  return { address, requests, at, form: () => Object.fromEntries(new URLSearchParams(requests[0]?.body)) };
}

/** The body of a method's login. */
async function sentBy(
  method: AuthMethod,
): Promise<{ jwt: string; iam_request_headers: Record<string, string> }> {
  const { address, requests } = await cloud({
    [`/v1/auth/${method.name}/login`]: { auth: { client_token: 'token' } },
  });
  await method.login(loginContext(new VaultClient({ address })));
  return JSON.parse(requests[0]?.body ?? '');
}

const { privatePem, publicPem } = cloudIssuer;
const spki = createPublicKey(publicPem).export({ type: 'spki', format: 'der' });

/** Header and claims of a JWT, after Web Crypto has verified it. */
async function verified(jwt: string, name: 'RSASSA-PKCS1-v1_5' | 'RSA-PSS') {
  const [header = '', claims = '', signature = ''] = jwt.split('.');
  const key = await subtle.importKey('spki', spki, { name, hash: 'SHA-256' }, false, ['verify']);
  expect(
    await subtle.verify(
      { name, saltLength: 32 },
      key,
      Buffer.from(signature, 'base64url'),
      Buffer.from(`${header}.${claims}`),
    ),
  ).toBe(true);
  return [header, claims].map(part => JSON.parse(Buffer.from(part, 'base64url').toString()));
}

describe('the AWS login', () => {
  // From the Signature Version 4 test suite of AWS, with its example key.
  it.each([
    [
      'post-vanilla',
      {},
      '',
      'host;x-amz-date',
      '5da7c1a2acd57cee7505fc6676e4e544621c30862966e37dddb68e92efbe5d6b',
    ],
    [
      'post-x-www-form-urlencoded',
      { 'content-type': 'application/x-www-form-urlencoded' },
      'Param1=value1',
      'content-type;host;x-amz-date',
      'ff11897932ad3f4e8b18135d722051e5ac45fc38421b1da7b9d196a0fe09473a',
    ],
  ])('matches the published Signature V4 test vector %s', (_name, more, body, names, signature) => {
    const headers = { host: 'example.amazonaws.com', ...more };
    const { authorization } = signAwsRequest(
      { region: 'us-east-1', service: 'service', headers, body, nowMs: Date.parse('2015-08-30T12:36:00Z') },
      { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY' },
    );
    expect(authorization).toBe(
      `AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, SignedHeaders=${names}, Signature=${signature}`,
    );
  });

  const keys = { AccessKeyId: 'AKID', SecretAccessKey: 'stays-here', Token: 'session' };
  const signed = {
    iam_request_headers: {
      authorization: expect.stringContaining('Credential=AKID/'),
      'x-amz-security-token': 'session',
    },
  };

  it('reads keys from the environment or a function, and does not send the secret key', async () => {
    const { at, requests } = await cloud();
    const environment = {
      AWS_ACCESS_KEY_ID: 'AKID',
      AWS_SECRET_ACCESS_KEY: 'stays-here',
      AWS_SESSION_TOKEN: 'session',
    };
    const credentials = async () => ({
      accessKeyId: 'AKID',
      secretAccessKey: 'stays-here',
      sessionToken: 'session',
    });
    for (const source of [{ environment }, { credentials }]) {
      const body = await sentBy(aws({ ...at.aws, ...source, region: 'eu-west-1' }));
      expect(body).toMatchObject(signed);
      expect(body.iam_request_headers['authorization']).toContain('/eu-west-1/sts/');
      expect(JSON.stringify(body)).not.toContain('stays-here');
    }
    expect(requests).toEqual([]);
  });

  it('exchanges a web identity at STS', async () => {
    const { at, form } = await cloud({
      '/': '<SessionToken>\n session\n</SessionToken><SecretAccessKey>s</SecretAccessKey><AccessKeyId>AKID</AccessKeyId>',
    });
    const environment = { AWS_WEB_IDENTITY_TOKEN_FILE: temporaryFile('of-the-pod\n'), AWS_ROLE_ARN: 'arn' };
    expect(await sentBy(aws({ ...at.aws, environment }))).toMatchObject(signed);
    expect(form()).toMatchObject({
      Action: 'AssumeRoleWithWebIdentity',
      RoleArn: 'arn',
      WebIdentityToken: 'of-the-pod',
    });
  });

  it.each([
    [{ AWS_REGION: 'eu-west-1', AWS_DEFAULT_REGION: 'us-west-2' }, 'https://sts.eu-west-1.amazonaws.com'],
    [{ AWS_REGION: 'eusc-de-east-1' }, 'https://sts.eusc-de-east-1.amazonaws.eu'],
    [{ AWS_DEFAULT_REGION: 'cn-north-1' }, 'https://sts.cn-north-1.amazonaws.com.cn'],
    [{ AWS_REGION: 'eu-west-1', AWS_STS_REGIONAL_ENDPOINTS: 'legacy' }, undefined],
    [{ AWS_REGION: 'aws-global' }, undefined],
    [{}, undefined],
  ])('selects the STS endpoint of a pod from the environment %o', (environment, address) => {
    expect(stsAddressOfPod(environment)).toBe(address);
  });

  it("gets its keys from the pod's STS endpoint, but signs the login request for the global STS endpoint", async () => {
    const { at, address, requests } = await cloud({
      '/': '<SessionToken>t</SessionToken><SecretAccessKey>s</SecretAccessKey><AccessKeyId>AKID</AccessKeyId>',
    });
    const environment = {
      AWS_WEB_IDENTITY_TOKEN_FILE: temporaryFile('of-the-pod'),
      AWS_ROLE_ARN: 'arn',
      AWS_REGION: 'eu-west-1',
      AWS_ENDPOINT_URL_STS: address,
      HTTPS_PROXY: address, // keeps a wrong choice on this machine
    };
    expect(await sentBy(aws({ ...at.aws, stsAddress: undefined, environment }))).toMatchObject({
      iam_request_url: btoa('https://sts.amazonaws.com/'),
      iam_request_headers: { authorization: expect.stringContaining('/us-east-1/sts/') },
    });
    expect(requests).toHaveLength(1);
  });

  it('fetches keys from the container credentials endpoint', async () => {
    const { at, address, requests } = await cloud({ '/keys': keys });
    for (const environment of [
      { AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: '/keys' },
      {
        AWS_CONTAINER_CREDENTIALS_FULL_URI: `${address}/keys`,
        AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: temporaryFile('pod'),
      },
    ]) {
      expect(await sentBy(aws({ ...at.aws, environment }))).toMatchObject(signed);
    }
    expect(requests.map(({ headers }) => headers.authorization)).toEqual([undefined, 'pod']);
  });

  it('fetches keys with IMDSv2, bypassing the proxy', async () => {
    const roles = '/latest/meta-data/iam/security-credentials/';
    const { at, requests } = await cloud({
      '/latest/api/token': 'v2',
      [roles]: 'web',
      [`${roles}web`]: keys,
    });
    const proxy = await cloud();
    expect(await sentBy(aws({ ...at.aws, environment: { VAULT_PROXY_ADDR: proxy.address } }))).toMatchObject(
      signed,
    );
    expect(
      requests.map(({ method, headers }) => `${method} ${headers['x-aws-ec2-metadata-token'] ?? '-'}`),
    ).toEqual(['PUT -', 'GET v2', 'GET v2']);
  });

  it.each([
    [{ AWS_CONTAINER_CREDENTIALS_FULL_URI: 'keys' }, 'must be https, loopback'],
    [{ AWS_PROFILE: 'dev' }, 'profiles are not read'],
    [{ AWS_ACCESS_KEY_ID: 'AKID' }, 'AWS_SECRET_ACCESS_KEY must be set too'],
    [{ AWS_EC2_METADATA_DISABLED: 'true' }, 'the environment has no keys'],
  ])(
    'throws instead of falling back to the EC2 metadata service if the environment gives no usable keys: %o',
    async (environment, words) => {
      const { at, requests } = await cloud();
      expect((await failure(sentBy(aws({ ...at.aws, environment })))).message).toContain(words);
      expect(requests).toEqual([]);
    },
  );
});

describe('the GCP login', () => {
  it('signs a JWT for the Vault role with a service account key file', async () => {
    const key = { private_key: privatePem, private_key_id: 'key-1', client_email: 'app@example.com' };
    const environment = {
      GOOGLE_APPLICATION_CREDENTIALS: temporaryFile(Buffer.from(`\uFEFF${JSON.stringify(key)}`)),
    };
    const { jwt } = await sentBy(gcp({ ...(await cloud()).at.gcp, environment }));
    const [header, claims] = await verified(jwt, 'RSASSA-PKCS1-v1_5');
    expect(header).toEqual({ alg: 'RS256', kid: 'key-1', typ: 'JWT' });
    expect(claims).toMatchObject({ sub: 'app@example.com', aud: 'vault/app', exp: claims.iat + 600 });
  });

  it('requests an identity token from the metadata service', async () => {
    const { at, requests } = await cloud({
      '/computeMetadata/v1/instance/service-accounts/default/identity': 'a.b.c',
    });
    expect(await sentBy(gcp(at.gcp))).toEqual({ role: 'app', jwt: 'a.b.c' });
    expect(requests).toMatchObject([{ headers: { 'metadata-flavor': 'Google' } }]);
    expect(requests[0]?.url.search).toBe('?audience=http%3A%2F%2Fvault%2Fapp&format=full');
  });

  it('calls signJwt for a service account, and names the required IAM role on failure', async () => {
    const { at, requests } = await cloud({
      '/computeMetadata/v1/instance/service-accounts/default/token': { access_token: 'hidden' },
      '/v1/projects/-/serviceAccounts/app%40example.com:signJwt': { signedJwt: 'a.b.c' },
    });
    expect(await sentBy(gcp({ ...at.gcp, serviceAccount: 'app@example.com' }))).toEqual({
      role: 'app',
      jwt: 'a.b.c',
    });
    expect(requests[1]).toMatchObject({ method: 'POST', headers: { authorization: 'Bearer hidden' } });
    const claims = JSON.parse(JSON.parse(requests[1]?.body ?? '').payload);
    expect(claims).toMatchObject({ sub: 'app@example.com', aud: 'vault/app', exp: claims.iat + 600 });

    const error = await failure(sentBy(gcp({ ...at.gcp, serviceAccount: 'other@example.com' })));
    expect(error.message).toContain('roles/iam.serviceAccountTokenCreator');
    expect(inspect(error)).not.toContain('hidden');
    expect(() => gcp({ ...at.gcp, serviceAccount: 'default', keyFile: 'key.json' })).toThrow(
      'cannot be combined',
    );
  });

  it('rejects an invalid key file without quoting it', async () => {
    const error = await failure(
      sentBy(gcp({ ...(await cloud()).at.gcp, keyFile: temporaryFile('{"hidden') })),
    );
    expect(error.message).toBe('gcp: the key of a service account: expected JSON with "private_key"');
    expect(inspect(error)).not.toContain('hidden');
  });
});

describe('the Azure login', () => {
  const token = { access_token: 'a.b.c' };
  const tokenPath = '/tenant/oauth2/v2.0/token';
  const application = { clientId: 'client', tenantId: 'tenant' };

  it.each([
    ['', { vm_name: 'vm' }],
    ['set', { vmss_name: 'set' }],
  ])('of a VM whose scale set name is "%s" sends Vault the field %j', async (vmScaleSetName, name) => {
    const machine = { subscriptionId: 's', resourceGroupName: 'g', name: 'vm', vmScaleSetName };
    const { at, requests } = await cloud({
      '/metadata/identity/oauth2/token': token,
      '/metadata/instance/compute': machine,
    });
    expect(await sentBy(azure({ ...at.azure, clientId: 'client' }))).toEqual({
      role: 'app',
      jwt: 'a.b.c',
      subscription_id: 's',
      resource_group_name: 'g',
      ...name,
    });
    expect(requests.map(({ headers }) => headers['metadata'])).toEqual(['true', 'true']);
    expect(requests[0]?.url.searchParams.get('client_id')).toBe('client');
  });

  it('requests a token from App Service, unless "jwt" is set', async () => {
    const { at, address, requests } = await cloud({ '/msi': token });
    const options = {
      ...at.azure,
      environment: { IDENTITY_ENDPOINT: `${address}/msi`, IDENTITY_HEADER: 'h' },
      workload: { resource_id: 'r' },
    };
    expect(await sentBy(azure(options))).toEqual({ role: 'app', jwt: 'a.b.c', resource_id: 'r' });
    expect(await sentBy(azure({ ...options, jwt: () => 'own' }))).toMatchObject({ jwt: 'own' });
    expect(requests).toMatchObject([{ headers: { 'x-identity-header': 'h' } }]);
  });

  it('exchanges the token of a workload identity', async () => {
    const { at, form } = await cloud({ [tokenPath]: token });
    const environment = {
      AZURE_FEDERATED_TOKEN_FILE: temporaryFile('pod'),
      AZURE_CLIENT_ID: 'client',
      AZURE_TENANT_ID: 'tenant',
    };
    expect(await sentBy(azure({ ...at.azure, environment }))).toEqual({ role: 'app', jwt: 'a.b.c' });
    expect(form()).toMatchObject({
      client_id: 'client',
      client_assertion: 'pod',
      scope: 'https://management.azure.com//.default',
    });
  });

  it('authenticates to Entra ID with a client assertion that it signs with the key in certificateFile', async () => {
    const pem = certificateOf(publicPem);
    const { at, address, form } = await cloud({ [tokenPath]: token });
    await sentBy(
      azure({ ...at.azure, ...application, certificateFile: temporaryFile(`${pem}\n${privatePem}`) }),
    );
    const [header, claims] = await verified(form()['client_assertion'] ?? '', 'RSA-PSS');
    const thumbprint = Buffer.from(new X509Certificate(pem).fingerprint256.replaceAll(':', ''), 'hex');
    expect(header).toEqual({ alg: 'PS256', typ: 'JWT', 'x5t#S256': thumbprint.toString('base64url') });
    expect(claims).toMatchObject({
      aud: address + tokenPath,
      iss: 'client',
      sub: 'client',
      exp: claims.nbf + 600,
    });
  });

  it.each([
    [401, 'CREDENTIALS_REJECTED'],
    [429, 'SERVER_ERROR'],
  ])('shows only the AADSTS code in its error if Entra ID responds with %d', async (status, code) => {
    const { at } = await cloud(
      { [tokenPath]: { error: 'invalid_client', error_description: 'AADSTS70021: hidden' } },
      status,
    );
    const environment = { AZURE_FEDERATED_TOKEN_FILE: temporaryFile('hidden') };
    const error = await failure(sentBy(azure({ ...at.azure, ...application, environment })));
    expect(error).toMatchObject({
      code,
      message: expect.stringContaining(`responded with ${status} AADSTS70021`),
    });
    expect(inspect(error)).not.toContain('hidden');
  });
});

it('the AWS login sends the container authorization token over plain HTTP only to a loopback address', () => {
  const urls = [
    'http://[::1]/keys',
    'https://agent.example',
    'http://agent.example',
    'http://127.0.0.1.example',
  ];
  expect(urls.map(isSafeForAgent)).toEqual([true, true, false, false]);
});

it('the Azure login rejects AZURE_CLIENT_SECRET instead of falling back to the managed identity', () => {
  expect(() => azure({ role: 'app', environment: { AZURE_CLIENT_SECRET: 'x' } })).toThrow(
    'AZURE_CLIENT_SECRET: is not supported',
  );
});
