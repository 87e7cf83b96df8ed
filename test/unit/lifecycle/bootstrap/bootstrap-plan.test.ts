import { expect, it } from 'vitest';
import { failure } from '../../../support/failure.ts';
import pgpKeys from '../../seal/fixtures/pgp-keys.json' with { type: 'json' };
import { emptyServers, init, storeOf } from './servers.ts';

const { key } = pgpKeys.keys['rsa with an encryption subkey'];

it.each<[string, string, object]>([
  ['no secret_shares', 'init.secret_shares', { init: {} }],
  ['nowhere to store the keys', 'onKeys', { onKeys: undefined }],
  ['a path as onKeys', 'plan.onKeys', { onKeys: 'keys.json', keyStore: storeOf(undefined) }],
  [
    'shares that it cannot decrypt',
    'openShares',
    { init: { secret_shares: 1, secret_threshold: 1, pgp_keys: [key] } },
  ],
  ['an encrypted root token', 'init.root_token_pgp_key', { init: { ...init, root_token_pgp_key: key } }],
  ['no login but the root token that it revokes', 'revokeRootToken', { revokeRootToken: true }],
  ['wrapTtl', 'plan.wrapTtl', { wrapTtl: '1m' }],
  [
    'a role named "emergency" on one of its mounts',
    'emergencyLogin',
    { emergencyLogin: true, deliver() {}, appRoles: { apps: {}, people: { emergency: {} } } },
  ],
])('a bootstrap plan with %s is rejected before any request', async (_, where, plan) => {
  const { run, sent } = emptyServers();
  expect(await failure(run(plan))).toMatchObject({ code: 'INVALID_INPUT', where });
  expect(sent).toEqual([]);
});

it('bootstrapCluster accepts a plan with pgp_keys if the plan has "openShares" to decrypt the shares', async () => {
  const plan = { init: { secret_shares: 1, secret_threshold: 1, pgp_keys: [key] }, openShares: () => [] };
  expect((await emptyServers().run(plan, { planOnly: true })).changes[0]?.kind).toBe('cluster');
});
