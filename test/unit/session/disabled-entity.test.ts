import { expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { networkError } from '../http/scripted-transport.ts';

it.each([
  ['a 503', 'revoke-failed', 503],
  ['a broken connection', 'revoke-failed', networkError('ECONNRESET')],
  ['a 403', 'token-revoked', 403],
  ['a 404', 'token-revoked', 404],
  ["a mock's own error", 'token-revoked', new Error('unexpected request')],
])('if the check of a denied revocation gets %s, session.close emits %s', async (_, type, failure) => {
  const fake = createFakeVault();
  await fake.seed({ approle: { app: { role_id: 'app', secret_id: 'secret' } } });
  const path = 'identity/oidc/.well-known/keys';
  if (typeof failure === 'number') fake.faults.on({ path }).respond(failure, { errors: ['no'] });
  const transport: Transport = async request => {
    if (failure instanceof Error && request.path.endsWith(path)) throw failure;
    return await fake.transport(request);
  };
  const vault = new VaultClient({ address: fake.url, transport });
  const session = await openSession(vault, appRole({ role_id: 'app', secret_id: 'secret' }));
  const types: string[] = [];
  session.onEvent(event => void types.push(event.type));
  await session.vault.auth.token.revokeSelf();
  await session.close();
  expect(types).toEqual([type, 'closed']);
});
