import { onTestFinished } from 'vitest';
import { type SeenRequest, type StandInResponse, startHttpStandIn } from './http-stand-in.ts';
import { type JwtIssuer, jwtIssuer } from './jwt-issuer.ts';

interface GithubActions {
  readonly issuer: JwtIssuer;
  /** The variables of a job that has `id-token: write`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly requests: readonly SeenRequest[];
}

/**
 * Starts a stand-in for the OIDC provider of GitHub Actions, for one test. The request and the claims follow
 * GitHub's "OpenID Connect reference", and the response has the field that `@actions/core` reads. GitHub does
 * not document its errors, so a test supplies them as `firstResponses`.
 */
export async function startGithubActions(...firstResponses: StandInResponse[]): Promise<GithubActions> {
  const issuer = jwtIssuer('RS256');
  const requestToken = 'canary-of-the-runner';
  let issued = 0;
  const server = await startHttpStandIn(({ method, url, headers }) => {
    if (method !== 'GET' || url.pathname !== '/job//idtoken' || !url.searchParams.has('api-version'))
      return [404, {}];
    if (headers.authorization?.match(/^bearer (.*)/i)?.[1] !== requestToken) return [401, {}];
    const claims = {
      iss: 'https://token.actions.githubusercontent.com',
      aud: url.searchParams.get('audience') ?? 'https://github.com/acme',
      sub: 'repo:acme/shop:ref:refs/heads/main',
      jti: String(++issued),
    };
    return firstResponses.shift() ?? [200, { value: issuer.sign(claims) }];
  });
  onTestFinished(async () => await server[Symbol.asyncDispose]());
  const environment = {
    ACTIONS_ID_TOKEN_REQUEST_URL: `${server.address}/job//idtoken?api-version=2.0`,
    ACTIONS_ID_TOKEN_REQUEST_TOKEN: requestToken,
  };
  return { issuer, environment, requests: server.requests };
}
