import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { beforeAll, expect, it } from 'vitest';
import { openSession } from '../../../src/index.ts';
import { aws } from '../../../src/node/logins/index.ts';
import { signAwsRequest } from '../../../src/node/logins/sign-aws-request.ts';
import { okta } from '../../../src/session/methods/index.ts';
import { createDoomedFolder } from '../../servers/reaper.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import {
  describeLogin,
  expectSecondFactor,
  loginContext,
  mountLogin,
} from '../../support/logins/describe-login.ts';
import { oktaAuthority, startOkta } from '../../support/logins/directory-stand-ins.ts';
import { startHttpStandIn } from '../../support/logins/http-stand-in.ts';
import { type PluginServer, startWithPlugins } from '../../support/logins/plugin-server.ts';

describeOnServers("logins through Vault's auth plugins", flavor => {
  const types = ['kubernetes', 'ldap', 'radius', 'okta', 'github'] as const;
  let server: PluginServer;
  beforeAll(async () => {
    const caFile = join(createDoomedFolder(), 'ca.pem');
    writeFileSync(caFile, oktaAuthority.caPem);
    server = await startWithPlugins(flavor.id, [...types, 'aws'], [`SSL_CERT_FILE=${caFile}`]);
    return () => server[Symbol.asyncDispose]();
  }, 900_000);

  // The plugins ldap and aws need Vault's rotation jobs: on OpenBao they cannot be configured.
  const isVault = flavor.id.startsWith('vault');
  for (const type of types) if (isVault || type !== 'ldap') describeLogin(type, () => server);

  const ada = { username: 'ada', password: 'her password' };

  it('okta sends a TOTP code, or passes the number of a push challenge to onChallenge', async () => {
    const shown: number[] = [];
    const factor = { _embedded: { challenge: { correctAnswer: 42 } } };
    await using provider = await startOkta(ada.password, code =>
      code === '123456' || shown.length > 0
        ? [200, { status: 'SUCCESS' }]
        : [200, { status: 'MFA_CHALLENGE', factorResult: 'WAITING', _embedded: { factor } }],
    );
    const mount = await mountLogin(server.root, 'okta', { config: provider.config });
    await okta({ ...ada, mount, totp: () => '123456' }).login(loginContext(server.vault));
    await okta({ ...ada, mount, onChallenge: number => shown.push(number) }).login(
      loginContext(server.vault),
    );
    expect(shown).toEqual([42]);
  });

  it.each(['REJECTED', 'TIMEOUT'])('okta sends no second push after one ended as %s', async factorResult => {
    let pushes = 0;
    await using provider = await startOkta(ada.password, () => {
      pushes++;
      return [200, { status: 'MFA_CHALLENGE', factorResult }];
    });
    const method = okta({
      ...ada,
      mount: await mountLogin(server.root, 'okta', { config: provider.config }),
    });
    for (let times = 0; times < 2; times++) await failure(method.login(loginContext(server.vault)));
    expect(pushes).toBe(1);
  });

  it.runIf(isVault)('aws logs in with a signed request that reaches STS with a valid signature', async () => {
    const credentials = {
      accessKeyId: 'AKIDEXAMPLE',
      secretAccessKey: 'example',
      sessionToken: 'of-the-session',
    };
    const arn = 'arn:aws:iam::123456789012:user/app';
    await using sts = await startHttpStandIn(({ headers: seen, body }) => {
      const names = /SignedHeaders=([^,]+)/.exec(seen.authorization ?? '')?.[1]?.split(';') ?? [];
      const headers = Object.fromEntries(names.map(name => [name, String(seen[name])]));
      const nowMs = Date.parse(String(seen['x-amz-date']).replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'));
      const { authorization } = signAwsRequest(
        { region: 'us-east-1', service: 'sts', headers, body, nowMs },
        credentials,
      );
      const xml = { 'content-type': 'text/xml' };
      if (authorization !== seen.authorization)
        return [403, `SignatureDoesNotMatch ${seen['x-amz-security-token']}`, xml];
      const identity = `<Arn>${arn}</Arn><UserId>AIDAEXAMPLE</UserId><Account>123456789012</Account>`;
      return [
        200,
        `<GetCallerIdentityResponse><GetCallerIdentityResult>${identity}</GetCallerIdentityResult></GetCallerIdentityResponse>`,
        xml,
      ];
    });
    const { address } = sts;
    // With keys, endpoints and an exact ARN, the plugin contacts only the stand-in.
    const mount = await mountLogin(server.root, 'aws', {
      'config/client': {
        access_key: 'unused',
        secret_key: 'unused',
        endpoint: address,
        iam_endpoint: address,
        sts_endpoint: address,
        sts_region: 'us-east-1',
        iam_server_id_header_value: 'vault.example',
      },
      'role/app': {
        auth_type: 'iam',
        bound_iam_principal_arn: arn,
        resolve_aws_unique_ids: false,
        policies: 'app',
      },
    });
    const options = { mount, credentials, serverId: 'vault.example', stsAddress: address, environment: {} };
    await using session = await openSession(server.vault, aws(options));
    expect((await session.vault.auth.token.renewSelf()).policies).toContain('app');
    const elsewhere = await failure(
      openSession(server.vault, aws({ ...options, serverId: 'other.example' })),
    );
    expect(elsewhere.message).toContain('X-Vault-AWS-IAM-Server-ID');
    const wrong = await failure(
      openSession(
        server.vault,
        aws({ ...options, credentials: { ...credentials, secretAccessKey: 'wrong' } }),
      ),
    );
    expect(wrong.message).toContain('SignatureDoesNotMatch');
    expect(inspect(wrong, { depth: 9 })).not.toContain(credentials.sessionToken);
    await expectSecondFactor(server, mount, aws(options));
  });
});
