import { expect, it } from 'vitest';
import { lintPolicy, type PolicyFinding } from '../../../src/policy/index.ts';
import { policyOf } from './policy-helpers.ts';

const mounts = { secret: 'kv-v2', pki: 'kv', 'team/ca': 'pki', transit: 'transit', db: 'database' };

const findings = (blocks: string): PolicyFinding[] =>
  lintPolicy(policyOf(blocks), { mounts }).filter(({ rule }) => rule === 'missing-update');

it.each([
  'sys/leases/renew create',
  'sys/leases/* create read',
  'sys/leases/renew create; sys/* update',
  'auth/token/create* create',
  'auth/+/role/+/secret-id create',
  'identity/entity/id/{{identity.entity.id}} create',
  'team/ca/issue/web create',
  'transit/decrypt/+ create',
  'db/rotate-role/app create',
])('lintPolicy warns that "%s" needs update', blocks => {
  expect(findings(blocks)).toMatchObject([
    { severity: 'warning', line: 1, message: expect.stringContaining('"update"') },
  ]);
});

it.each([
  'sys/leases/renew create update',
  'sys/leases/renew create; sys/leases/renew update',
  'sys/leases/renew create deny',
  'sys/policies/acl/* read list',
  'auth/token/* create',
  'auth/token/roles/ci create',
  'auth/approle/role/* create',
  'auth/userpass/users/ada create',
  'identity/oidc/key/app create',
  'secret/data/destroy/* create',
  'secret/+/app create',
  'pki/issue/web create',
  'transit/encrypt/cards create',
  'transit/* create',
  'db/roles/app create',
])('lintPolicy does not report missing-update for "%s"', blocks => {
  expect(findings(blocks)).toEqual([]);
});

it('lintPolicy does not guess the type of a secrets engine from its path', () => {
  expect(lintPolicy(policyOf('pki/issue/web create'))).toEqual([]);
});
