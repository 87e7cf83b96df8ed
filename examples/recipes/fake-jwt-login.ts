/**
 * Tests a GitHub Actions login against the fake.
 *
 * `setJwks` takes the mount's `jwks_url` or `oidc_discovery_url`, spelled exactly as in its configuration. A
 * mount with `jwt_validation_pubkeys` does not need it.
 */
import { generateKeyPair, sign } from 'node:crypto';
import { promisify } from 'node:util';
import { openSession, VaultClient } from '@org/vault-lifecycle';
import { jwt } from '@org/vault-lifecycle/auth/methods';
import { createFakeVault } from '@org/vault-lifecycle/testing';

const issuer = 'https://token.actions.githubusercontent.com';
// Node can deadlock when it exports a JWK from generateKeyPairSync's key.
const pair = await promisify(generateKeyPair)('rsa', { modulusLength: 2048 });
const key = { ...pair.publicKey.export({ format: 'jwk' }), kid: 'one' };
const fake = createFakeVault();
fake.setJwks(issuer, { keys: [key] });

// The same set-up as on a real server.
const root = new VaultClient(fake.clientOptions);
const vault = root.withToken(undefined);
await root.sys.auth.enable('jwt', { type: 'jwt' });
await root.write('auth/jwt/config', {
  oidc_discovery_url: issuer,
  bound_issuer: issuer,
});
await root.write('auth/jwt/role/deploy', {
  role_type: 'jwt',
  user_claim: 'repository',
  bound_audiences: ['https://github.com/acme'],
  bound_claims: { repository: 'acme/shop', ref: 'refs/heads/main' },
  token_policies: ['deploy'],
});

// The token that GitHub would issue to the job.
const now = Math.floor(fake.clock.now() / 1000);
const claims = {
  iss: issuer,
  aud: 'https://github.com/acme',
  repository: 'acme/shop',
  ref: 'refs/heads/main',
  iat: now,
  exp: now + 300,
};
const signed = [{ alg: 'RS256', kid: 'one' }, claims]
  .map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
  .join('.');
const signature = sign('sha256', Buffer.from(signed), pair.privateKey);
const token = `${signed}.${signature.toString('base64url')}`;

const session = await openSession(vault, jwt({ role: 'deploy', jwt: token }));
const { policies } = await session.vault.auth.token.lookupSelf();
console.log(policies); // [ 'default', 'deploy' ]
await session.close();
