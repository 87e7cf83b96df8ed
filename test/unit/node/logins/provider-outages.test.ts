// @module-tag heavy

import { expect, test } from 'vitest';
import { type AuthMethod, openSession, tokenMethod, VaultClient } from '../../../../src/index.ts';
import { aws, azure, envCredential, gcp } from '../../../../src/node/logins/index.ts';
import { classifyLogin } from '../../../../src/renewal/classify-failure.ts';
import { firstOf } from '../../../../src/session/methods/index.ts';
import { failure } from '../../../support/failure.ts';
import { loginContext } from '../../../support/logins/describe-login.ts';
import { temporaryFile } from '../../../support/logins/temporary-file.ts';
import { loopback } from '../loopback.ts';
import { standInOptions } from './stand-in-options.ts';

/** One server for all providers, whose first response is a failure, and for a Vault that accepts every login. */
async function failingOnce(status: number | 'reset', body = '') {
  let requestCount = 0;
  const { origin } = await loopback(({ url, socket }, response) => {
    if (url?.startsWith('/v1/')) response.end('{"auth":{"client_token":"token","lease_duration":0}}');
    else if (requestCount++ > 0) response.end('a.b.c');
    else if (status === 'reset') socket.destroy();
    else response.writeHead(status).end(body);
  });
  const at = standInOptions(origin);
  const file = temporaryFile('of-the-pod');
  const methods = {
    gcp: gcp(at.gcp),
    azure: azure(at.azure),
    entra: azure({
      ...at.azure,
      clientId: 'c',
      tenantId: 't',
      environment: { AZURE_FEDERATED_TOKEN_FILE: file },
    }),
    ec2: aws(at.aws),
    ecs: aws({ ...at.aws, environment: { AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: '/keys' } }),
    sts: aws({ ...at.aws, environment: { AWS_WEB_IDENTITY_TOKEN_FILE: file, AWS_ROLE_ARN: 'arn' } }),
  };
  return { vault: new VaultClient({ address: origin }), methods, requestCount: () => requestCount };
}

const transientFailures = [
  ['gcp', 'reset', ''],
  ['gcp', 408, ''],
  ['azure', 404, ''],
  ['azure', 410, ''],
  ['entra', 'reset', ''],
  ['entra', 400, '{"error":"temporarily_unavailable","error_description":"AADSTS90033"}'],
  ['ec2', 'reset', ''],
  ['ecs', 'reset', ''],
  ['sts', 'reset', ''],
  ['sts', 400, '<Code>IDPCommunicationError</Code>'],
  ['sts', 400, '<Code>InvalidIdentityToken</Code>'],
  ['sts', 400, '<Code>Throttling</Code>'],
] as const;

test.each(transientFailures)(
  'a login error is classified as transient if the %s credential endpoint fails (%s) %s',
  async (name, status, body) => {
    const { vault, methods } = await failingOnce(status, body);
    expect(classifyLogin(await failure(methods[name].login(loginContext(vault)))).kind).toBe('transient');
  },
);

test.each(transientFailures)(
  'firstOf tries the next auth method if the %s credential endpoint fails (%s) %s',
  async (name, status, body) => {
    const { vault, methods } = await failingOnce(status, body);
    const token = { client_token: 'next', lease_duration: 0, renewable: false };
    const next: AuthMethod = { name: 'next', login: async () => token };
    expect(await firstOf(methods[name], next).login(loginContext(vault))).toBe(token);
  },
);

test.each([
  ['gcp', 404, ''],
  ['azure', 400, '{"error":"invalid_request"}'],
  ['sts', 403, '<Code>AccessDenied</Code>'],
] as const)('openSession does not retry if the %s endpoint returns %s %s', async (name, status, body) => {
  const { vault, methods, requestCount } = await failingOnce(status, body);
  expect(await failure(openSession(vault, methods[name]))).toMatchObject({ code: 'CREDENTIALS_REJECTED' });
  expect(requestCount()).toBe(1);
});

test('openSession retries after the GCP metadata service resets the connection, also within firstOf', async () => {
  const [alone, first] = [await failingOnce('reset'), await failingOnce('reset')];
  const sessions = await Promise.all([
    openSession(alone.vault, alone.methods.gcp),
    openSession(first.vault, firstOf(first.methods.gcp, tokenMethod(envCredential('NO_SUCH_VARIABLE')))),
  ]);
  for (const session of sessions) await session.close();
  expect([alone.requestCount(), first.requestCount()]).toEqual([2, 2]);
});
