import { beforeAll, expect, it } from 'vitest';
import { type AuthMethod, openSession } from '../../../src/index.ts';
import { aws, azure, gcp } from '../../../src/node/logins/index.ts';
import { failure } from '../failure.ts';
import {
  cloudIssuer,
  cloudSettings,
  directories,
  googleKey,
  machineClaims,
  subscription,
} from './cloud-stand-ins.ts';
import { expectSecondFactor, type LoginServer, mountLogin } from './describe-login.ts';
import { startHttpStandIn } from './http-stand-in.ts';
import { temporaryFile } from './temporary-file.ts';

/** Defines the tests of the cloud logins, for the fake and for a Vault with their plugins. */
export function describeCloudLogins(server: () => LoginServer): void {
  let metadataAddress: string;
  beforeAll(async () => {
    const metadata = await startHttpStandIn(({ url: { pathname, searchParams }, body }) => {
      if (pathname.endsWith('/default/token')) return [200, { access_token: 'of-the-pod' }];
      if (pathname.endsWith('/default/email')) return [200, JSON.parse(googleKey).client_email];
      if (pathname.endsWith(':signJwt'))
        return [200, { signedJwt: cloudIssuer.sign(JSON.parse(JSON.parse(body).payload)) }];
      const { audience, resource } = Object.fromEntries(searchParams);
      const exp = Math.floor(Date.now() / 1000) + 3600;
      if (audience) return [200, cloudIssuer.sign({ ...machineClaims.gcp, aud: audience, exp })];
      if (resource)
        return [200, { access_token: cloudIssuer.sign({ ...machineClaims.azure, aud: resource }) }];
      return [
        200,
        { subscriptionId: subscription, resourceGroupName: 'shop', name: 'web', vmScaleSetName: '' },
      ];
    });
    metadataAddress = metadata.address;
    return () => metadata[Symbol.asyncDispose]();
  });

  async function mounted(type: keyof typeof cloudSettings) {
    const mount = await mountLogin(server().root, type, cloudSettings[type]);
    if (directories[type]) server().fake?.setDirectory(mount, directories[type]);
    return { mount, role: 'app', environment: {}, metadataAddress };
  }

  async function expectLogin(mount: string, method: AuthMethod, metadata: object): Promise<void> {
    await using session = await openSession(server().vault, method);
    expect(await session.vault.auth.token.renewSelf()).toMatchObject({
      policies: ['app', 'default'],
      metadata,
    });
    await expectSecondFactor(server(), mount, method);
  }

  async function expectDenial(method: AuthMethod, words: string): Promise<void> {
    const { message } = await failure(openSession(server().vault, method));
    expect(message).toContain('the server denies logins');
    expect(message).toContain(words);
  }

  it('aws() logs in with an access key that STS knows, and is denied with an unknown one', async () => {
    const at = { ...(await mounted('aws')), stsAddress: 'https://sts.example' };
    const withKey = (accessKeyId: string) =>
      aws({ ...at, credentials: { accessKeyId, secretAccessKey: 'example' } });
    await expectDenial(withKey('OTHER'), 'InvalidClientTokenId');
    await expectLogin(at.mount, withKey('AKIDEXAMPLE'), { account_id: '123456789012' });
  });

  it('gcp() logs in with a service account key file', async () => {
    const at = await mounted('gcp');
    await expectLogin(at.mount, gcp({ ...at, keyFile: temporaryFile(googleKey) }), { project_id: 'shop' });
  });

  it("gcp() with serviceAccount logs in with a JWT that Google's IAM API signs", async () => {
    const at = { ...(await mounted('gcp')), iamAddress: metadataAddress };
    await expectLogin(at.mount, gcp({ ...at, serviceAccount: 'default' }), { project_id: 'shop' });
  });

  it('gcp() logs in with the instance identity token, which an iam role accepts only if max_jwt_exp allows an hour', async () => {
    const at = await mounted('gcp');
    await expectDenial(gcp(at), 'expire within 900 seconds');
    await server().root.write(`auth/${at.mount}/role/app`, { max_jwt_exp: '1h' });
    await (await openSession(server().vault, gcp(at))).close();
    await expectLogin(at.mount, gcp({ ...at, role: 'machine' }), { instance_name: 'web' });
  });

  it('azure() logs in with the managed identity of its VM', async () => {
    const at = await mounted('azure');
    await expectLogin(at.mount, azure(at), { vm_name: 'web', resource_group_name: 'shop' });
  });

  it('azure() treats a denial with status 500 as a rejected login, not as an outage', async () => {
    const at = await mounted('azure');
    const token = (claims: object) =>
      azure({ ...at, jwt: cloudIssuer.sign({ ...machineClaims.azure, ...claims }) });
    await expectDenial(azure({ ...at, resource: 'other' }), 'expected audience');
    await expectDenial(token({ exp: 1_600_000_000 }), 'token is expired');
    await expectDenial(token({ oid: 'other' }), 'not authorized');
    await expectDenial(token({}), 'resource_group_name are required');
  });
}
