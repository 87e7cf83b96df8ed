import { beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { lintPolicy } from '../../src/policy/index.ts';
import { clientWith, isAllowed, policyOf } from '../policy/policy-helpers.ts';
import { sharedNode, unique } from './shared.ts';

const kv = unique('kv');
const old = unique('kv1');
let root: VaultClient;

beforeAll(async () => {
  const subject = await sharedNode();
  root = subject.root;
  await root.sys.mounts.enable(kv, { type: 'kv', options: { version: '2' } });
  await root.sys.mounts.enable(old, { type: 'kv' });
  await subject.eventually('KV is ready', () => root.kv(kv).write('app/db', { mode: 'on' }));
});

const mounted = (text: string): string => text.replaceAll('KV', kv).replaceAll('OLD', old);

/** What the lint says about a policy, and whether the server allows a request with it. */
async function verdicts(blocks: string, route: string, body?: object): Promise<[string[], boolean]> {
  const policy = policyOf(mounted(blocks));
  const findings = lintPolicy(policy, { mounts: await root.sys.mounts.list() });
  return [
    findings.map(({ rule }) => rule),
    await isAllowed(await clientWith(root, policy), mounted(route), body),
  ];
}

const read = 'GET /KV/data/app/db';

describe('the lint reports a policy that denies what it seems to allow', () => {
  it.each([
    ['unreachable', 'KV/data/*/db read', 'KV/data/+/db read', read],
    ['unreachable', 'KV/data/a+/db read', 'KV/data/+/db read', read],
    ['unreachable', '/v1/KV/data/app/db read', '/KV/data/app/db read', read],
    ['unreachable', 'KV/data/app/ read', 'KV/data/app/* read', read],
    ['unreachable', 'KVs/data/app/db read', '+/data/app/db read', read],
    ['unreachable', 'KV/data/app/db read deny', 'KV/data/app/db read', read],
    ['unreachable', 'KV/data/app/* read; KV/data/app/* deny', 'KV/data/app/* read; KV/data/* deny', read],
    [
      'unreachable',
      'KV/data/app/* read; KV/data/app/db sudo',
      'KV/data/app/db read; KV/data/app/db sudo',
      read,
    ],
    ['kv-prefix', 'KV/app/* read', 'KV/+/app/* read', read],
    ['kv-prefix', 'KV/config/db read', 'KV/data/config/db read', 'GET /KV/data/config/db'],
    ['kv-prefix', 'KV/ list', 'KV/metadata list', 'LIST /KV/metadata'],
    [
      'kv-prefix',
      'KV/data/app/* read list',
      'KV/data/app/* read list; KV/metadata/* list',
      'LIST /KV/metadata/app',
    ],
    ['kv-prefix', 'KV/destroy/app/* delete', 'KV/destroy/app/* update', 'POST /KV/destroy/app/db'],
    ['kv-prefix', 'OLD/data/app read', 'OLD/app read', 'GET /OLD/app'],
    ['missing-sudo', 'sys/audit read', 'sys/audit read sudo', 'GET /sys/audit'],
    [
      'missing-sudo',
      'sys/auth/* read sudo; sys/auth/token/tune read',
      'sys/auth/* read sudo; sys/auth read list',
      'GET /sys/auth/token/tune',
    ],
    [
      'missing-sudo',
      'auth/token/accessors list',
      'auth/token/accessors list sudo',
      'LIST /auth/token/accessors',
    ],
    ['missing-sudo', 'sys/leases/lookup list', 'sys/leases/lookup list sudo', 'LIST /sys/leases/lookup'],
  ])('%s: %s', async (rule, wrong, right, route) => {
    expect(await verdicts(wrong, route)).toEqual([[rule], false]);
    expect(await verdicts(right, route)).toEqual([[], true]);
  });
});

describe('the lint reports a policy that allows more than it seems to', () => {
  it.each([
    ['too-broad', '* read', 'KV/data/other/* read', read],
    ['too-broad', '+/data/* read', '+/data/other/* read', read],
    ['too-broad', 'KV/data/* read', 'KV/* list', read],
    ['too-broad', 'OLD/* read', 'OLD/other/* read', 'GET /OLD/app'],
    ['too-broad', 'sys/* read', 'sys/mounts read', 'GET /sys/policies/acl/default'],
    ['too-broad', 'auth/* list', 'auth/approle/* list', 'LIST /auth/token/roles'],
    ['kv-prefix', 'KV/data/app/* read; KV/app/db deny', 'KV/data/app/* read; KV/data/app/db deny', read],
    [
      'deny-overridden',
      'KV/data/app/* read; KV/+/app/db deny',
      'KV/data/app/* read; KV/+/app/db deny; KV/data/app/db deny',
      read,
    ],
    ['deny-overridden', 'KV/data/a* read; KV/data/+/db deny', 'KV/+/a* read; KV/data/+/db deny', read],
  ])('%s: %s', async (rule, wrong, right, route) => {
    expect(await verdicts(wrong, route)).toEqual([[rule], true]);
    expect(await verdicts(right, route)).toEqual([[], false]);
  });
});

describe('the lint reports a policy that hands out rights', () => {
  const name = unique('granted');

  it.each([
    ['sys/policies/acl/* create update', `sys/policies/acl/${name}`, { policy: '# anything' }],
    ['auth/token/roles/* create update', `auth/token/roles/${name}`, { allowed_policies: ['admin'] }],
    ['identity/entity/* update', `identity/entity/name/${name}`, { policies: ['admin'] }],
    ['identity/group/name/+ update', `identity/group/name/${name}`, { policies: ['admin'] }],
  ])('%s', async (blocks, path, body) => {
    expect(await verdicts(blocks, `POST /${path}`, body)).toEqual([['escalation'], true]);
    expect((await root.send({ route: `GET /${path}` })).body).toMatchObject({ data: body });
    await root.send({ route: `DELETE /${path}` });
  });

  it.each([
    ['capabilities = ["update", "sudo"]', true],
    ['capabilities = ["update"]', false],
    ['capabilities = ["update", "sudo"]\nallowed_parameters = { ttl = [] }', false],
    ['capabilities = ["update", "sudo"]\nallowed_parameters = { "*" = [] }', true],
  ])('auth/token/create with %j: %s', async (block, handsOut) => {
    const policy = `path "auth/token/create" { ${block} }`;
    expect(lintPolicy(policy).map(({ rule }) => rule)).toEqual(handsOut ? ['escalation'] : []);
    const client = await clientWith(root, policy);
    const [made] = await Promise.allSettled([client.auth.token.create({ policies: ['admin'], ttl: '1m' })]);
    expect(made.status).toBe(handsOut ? 'fulfilled' : 'rejected');
  });
});

it('the lint finds nothing in the default policy', async () => {
  const { body } = await root.send({ route: 'GET /sys/policies/acl/default' });
  const { policy } = (body as { data: { policy: string } }).data;
  expect(lintPolicy(policy, { mounts: await root.sys.mounts.list() })).toEqual([]);
});
