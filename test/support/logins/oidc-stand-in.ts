import { oidcRedirect } from '../../../src/testing/api/oidc-redirect.ts';
import { type HttpStandIn, startHttpStandIn } from './http-stand-in.ts';
import { jwtIssuer } from './jwt-issuer.ts';

const issuer = jwtIssuer('RS256');

/** A provider that logs everybody in as Ada, with codes that the fake also accepts. `claims` go into the ID token. */
export function startOidcProvider(claims: object = {}): Promise<HttpStandIn> {
  return startHttpStandIn(({ url: { origin, pathname, href }, body }) => {
    if (pathname === '/keys') return [200, issuer.jwks];
    if (pathname === '/authorize')
      return [302, '', { location: oidcRedirect(href, { sub: 'ada', ...claims }) }];
    if (pathname === '/token') {
      const code = Buffer.from(new URLSearchParams(body).get('code') ?? '', 'base64url').toString();
      const id_token = issuer.sign({ iss: origin, aud: 'vault', ...JSON.parse(code) });
      return [200, { access_token: 'unused', token_type: 'Bearer', id_token }];
    }
    return [
      200,
      {
        issuer: origin,
        authorization_endpoint: `${origin}/authorize`,
        token_endpoint: `${origin}/token`,
        jwks_uri: `${origin}/keys`,
      },
    ];
  });
}
