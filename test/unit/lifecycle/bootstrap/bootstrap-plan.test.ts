import { expect, it } from 'vitest';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { failure } from '../../../support/failure.ts';
import pgpKeys from '../../seal/fixtures/pgp-keys.json' with { type: 'json' };
import { emptyServers, init, runningServers, storeOf } from './servers.ts';

const { key } = pgpKeys.keys['rsa with an encryption subkey'];

it.each<[string, string, object]>([
  ['no secret_shares', 'init.secret_shares', { init: {} }],
  ['nowhere to store the keys', 'onKeys', { onKeys: undefined }],
  ['a path as onKeys', 'onKeys', { onKeys: 'keys.json', keyStore: storeOf(undefined) }],
  [
    'shares that it cannot decrypt',
    'openShares',
    { init: { secret_shares: 1, secret_threshold: 1, pgp_keys: [key] } },
  ],
  ['an encrypted root token', 'init.root_token_pgp_key', { init: { ...init, root_token_pgp_key: key } }],
  ['no login but the root token that it revokes', 'revokeRootToken', { revokeRootToken: true }],
  ['wrapTtl', 'wrapTtl', { wrapTtl: '1m' }],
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
  expect((await emptyServers().run(plan, { planOnly: true })).changes?.[0]?.kind).toBe('cluster');
});

it('bootstrapCluster accepts one object as both the plan and the options of a dry run', async () => {
  const { nodes, token } = runningServers();
  const both = { init, onKeys() {}, policies: { app: '# new' }, token, planOnly: true } as const;
  expect((await bootstrapCluster(nodes, both, both)).changes).toMatchObject([{ name: 'app' }]);
});
