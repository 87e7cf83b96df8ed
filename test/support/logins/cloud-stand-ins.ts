import { createPublicKey } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import type { DirectoryUsers } from '../../../src/testing/index.ts';
import { der, integer, objectId, sequence, time } from '../../../src/testing/x509/der.ts';
import { toPem } from '../../../src/testing/x509/pem.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { createDoomedFolder } from '../../servers/reaper.ts';
import { type SeenRequest, type StandInResponse, startHttpStandIn } from './http-stand-in.ts';
import { type JwtIssuer, jwtIssuer } from './jwt-issuer.ts';

/** Signs for every cloud. */
export const cloudIssuer: JwtIssuer = jwtIssuer('RS256');

/** Only the key of this certificate matters, so it has no names and no signature. */
export function certificateOf(publicPem: string): string {
  const spki = createPublicKey(publicPem).export({ type: 'spki', format: 'der' });
  const algorithm = sequence(objectId('2a864886f70d01010b'));
  const content = sequence(integer(1), algorithm, sequence(), sequence(time(0), time(0)), sequence(), spki);
  return toPem('CERTIFICATE', sequence(content, algorithm, der(3, Buffer.of(0))));
}

const email = 'app@shop.iam.gserviceaccount.com';
const arn = 'arn:aws:sts::123456789012:assumed-role/app/i-1';
export const subscription = '00000000-0000-0000-0000-000000000001';

export const googleKey: string = JSON.stringify({
  type: 'service_account',
  client_email: email,
  private_key_id: 'test',
  private_key: cloudIssuer.privatePem,
});

/** The claims that the metadata service of each cloud returns for its one machine. */
export const machineClaims: Readonly<Record<'gcp' | 'azure', object>> = {
  gcp: {
    sub: '1001',
    email,
    aud: 'http://vault/app',
    google: {
      compute_engine: {
        project_id: 'shop',
        project_number: 7,
        zone: 'europe-west1-b',
        instance_id: '42',
        instance_name: 'web',
        instance_creation_timestamp: 1_577_836_800,
      },
    },
  },
  azure: {
    iss: 'https://login.microsoftonline.com/tenant/v2.0',
    aud: 'https://management.azure.com/',
    nbf: 1_577_836_800,
    oid: 'principal',
    appid: 'client',
    groups: ['ops'],
    xms_mirid: `/subscriptions/${subscription}/resourcegroups/shop/providers/Microsoft.Compute/virtualMachines/web`,
  },
};

/** The users of the stand-ins, for `setDirectory` of a fake. */
export const directories: Readonly<Record<string, DirectoryUsers>> = {
  aws: { [arn]: { password: 'AKIDEXAMPLE' } },
  github: { ada: { password: 'right', groups: ['ops'] } },
  okta: { ada: { password: 'right' } },
};

const accessToken: StandInResponse = [
  200,
  { access_token: 'unused', token_type: 'Bearer', expires_in: 3600 },
];

/** Three of these names cannot be changed in a plugin's configuration, which is why the stand-in is a proxy. */
const hosts: Readonly<Record<string, (request: SeenRequest) => StandInResponse>> = {
  'sts.example'({ headers, body }) {
    const xml = { 'content-type': 'text/xml' };
    // For a bound ARN with a wildcard, the server looks up its account and the IAM role with its own access key.
    if (body.includes('Action=GetRole')) {
      const role = '<Role><Arn>arn:aws:iam::123456789012:role/app</Arn></Role>';
      return [200, `<GetRoleResponse><GetRoleResult>${role}</GetRoleResult></GetRoleResponse>`, xml];
    }
    if (!/=(AKIDEXAMPLE|unused)\//.test(headers.authorization ?? ''))
      return [403, 'InvalidClientTokenId', xml];
    const identity = `<Arn>${arn}</Arn><UserId>AROAEXAMPLE:i-1</UserId><Account>123456789012</Account>`;
    const result = `<GetCallerIdentityResult>${identity}</GetCallerIdentityResult>`;
    return [200, `<GetCallerIdentityResponse>${result}</GetCallerIdentityResponse>`, xml];
  },
  'oauth2.googleapis.com': () => accessToken,
  'google.example'({ url: { pathname } }) {
    if (pathname.includes('/serviceAccounts/')) return [200, { email, uniqueId: '1001', projectId: 'shop' }];
    if (!pathname.includes('/instances/')) return [200, { test: certificateOf(cloudIssuer.publicPem) }];
    const zone = 'https://www.googleapis.com/compute/v1/projects/shop/zones/europe-west1-b';
    return [
      200,
      { id: '42', name: 'web', status: 'RUNNING', creationTimestamp: '2020-01-01T00:00:00Z', zone },
    ];
  },
  'login.microsoftonline.com'({ url: { pathname }, headers }) {
    if (pathname.endsWith('/keys')) return [200, cloudIssuer.jwks];
    if (pathname.endsWith('/token')) return accessToken;
    const issuer = `https://${headers.host}/tenant/v2.0`;
    const endpoints = { token_endpoint: `${issuer}/token`, authorization_endpoint: `${issuer}/authorize` };
    return [200, { issuer, jwks_uri: `${issuer}/keys`, ...endpoints }];
  },
  'management.azure.com': () => [200, { location: 'westeurope', identity: { principalId: 'principal' } }],
  'github.example'({ url: { pathname }, headers }) {
    const organization = { id: 1, login: 'acme' };
    if (pathname.startsWith('/orgs/')) return [200, organization];
    if (headers.authorization !== 'Bearer right') return [401, { message: 'Bad credentials' }];
    if (pathname === '/user') return [200, { login: 'ada' }];
    return [200, [pathname === '/user/orgs' ? organization : { name: 'ops', slug: 'ops', organization }]];
  },
  'acme.okta.example': ({ body }) =>
    JSON.parse(body).password === 'right'
      ? [200, { status: 'SUCCESS' }]
      : [401, { errorCode: 'E0000004', errorSummary: 'Authentication failed' }],
};

/**
 * Starts stand-ins for AWS, Google Cloud, Azure, GitHub and Okta on loopback. A server with `env` sends all its outgoing
 * requests to a proxy, which connects to the stand-ins and to nothing else.
 */
export async function startClouds(): Promise<
  AsyncDisposable & { readonly env: Readonly<Record<string, string>> }
> {
  const authority = createCertificateAuthority();
  const clouds = await startHttpStandIn(
    request => hosts[request.headers.host ?? '']?.(request) ?? [404, {}],
    authority.issue({ dnsNames: Object.keys(hosts) }),
  );
  const proxy = createServer((_, response) => response.writeHead(404).end()).on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(Number(new URL(clouds.address).port), '127.0.0.1'), socket, () => {});
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const env = {
    HTTP_PROXY: `http://${host}`,
    HTTPS_PROXY: `http://${host}`,
    SSL_CERT_FILE: join(createDoomedFolder(), 'ca.pem'),
    GCE_METADATA_HOST: host,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  writeFileSync(env.SSL_CERT_FILE, authority.caPem);
  return {
    env,
    async [Symbol.asyncDispose]() {
      proxy.close();
      await clouds[Symbol.asyncDispose]();
    },
  };
}

const [sts, google] = ['https://sts.example', 'https://google.example'];

/** The configuration and roles for the stand-ins. With these credentials no plugin queries a metadata service. */
export const cloudSettings: Readonly<
  Record<'aws' | 'azure' | 'gcp', Record<string, Record<string, unknown>>>
> = {
  aws: {
    'config/client': {
      access_key: 'unused',
      secret_key: 'unused',
      endpoint: sts,
      iam_endpoint: sts,
      sts_endpoint: sts,
      sts_region: 'us-east-1',
    },
    'role/app': {
      bound_iam_principal_arn: 'arn:aws:iam::123456789012:role/app',
      resolve_aws_unique_ids: false,
      token_policies: 'app',
    },
  },
  azure: {
    config: {
      tenant_id: 'tenant',
      resource: 'https://management.azure.com/',
      client_id: 'vault',
      client_secret: 'unused',
    },
    'role/app': {
      bound_service_principal_ids: 'principal',
      bound_subscription_ids: subscription,
      token_policies: 'app',
    },
  },
  gcp: {
    config: {
      credentials: googleKey,
      custom_endpoint: { api: google, iam: google, crm: google, compute: google },
    },
    'role/app': { type: 'iam', bound_service_accounts: email, token_policies: 'app' },
    'role/machine': { type: 'gce', bound_projects: 'shop', token_policies: 'app' },
  },
};
