import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import { responseOf } from '../../../support/response-of.ts';
import { type OldFake, oldFake } from './old-fake.ts';
import { createTemplatedIdentities } from './templated-identities.ts';

const rule = (template: string): string => `path "kv/{{${template}}}" { capabilities = ["read"] }`;

async function dryRun(old: OldFake, transport?: Transport, to = old.plan.to): Promise<string> {
  return (await old.upgrade({ to }, { planOnly: true }, old.connect(transport))).nextSteps.join('\n');
}

it('upgradeCluster restarts no node while an identity would lose access, until "allowAccessChanges" is set', async () => {
  const old = await oldFake();
  await old.root.write('identity/entity', { name: 'shop/api' });
  const refusal = /"shop\/api".*"allowAccessChanges"/s;
  expect(await dryRun(old)).toMatch(refusal);
  const steps: string[] = [];
  await expect(old.upgrade({}, { onProgress: ({ step }) => steps.push(step) })).rejects.toThrow(refusal);
  expect(new Set(steps)).toEqual(new Set(['check']));
  const { changed, nextSteps } = await old.upgrade({ allowAccessChanges: true }, {});
  expect([changed, nextSteps[0]]).toEqual([true, expect.stringContaining('"shop/api"')]);
});

it('upgradeCluster rejects that also if one node is already upgraded', async () => {
  const old = await oldFake();
  const stop = new AbortController();
  const onProgress = ({ done }: { done: number }) => done === 1 && stop.abort();
  await expect(old.upgrade({}, { signal: stop.signal, onProgress })).rejects.toMatchObject({
    code: 'ABORTED',
  });
  await old.root.write('identity/entity', { name: 'shop/api' });
  await expect(old.upgrade({}, {})).rejects.toThrow('"allowAccessChanges"');
});

describe('the dry run of an upgrade', () => {
  // test/e2e/long/upgrade.test.ts shows that these are the ones that real servers deny.
  it.each(['openbao', 'vault'] as const)(
    'names exactly the identities that lose access on %s',
    async product => {
      const old = await oldFake({ product });
      const { expected, namedIn } = await createTemplatedIdentities(old.root, product);
      const { nextSteps, unchecked } = await old.upgrade({}, { planOnly: true });
      expect([namedIn(nextSteps), unchecked]).toEqual([expected, []]);
      expect(nextSteps.join()).not.toContain('a+b');
    },
  );

  it('says nothing about ordinary names', async () => {
    const old = await oldFake();
    await old.root.write('identity/entity', { name: 'ada.lovelace@example.com' });
    expect(await dryRun(old)).not.toMatch(/template|entit/);
  });

  it('does not read identities unless it crosses the change', async () => {
    const old = await oldFake();
    await old.root.write('identity/entity', { name: 'shop/api' });
    const paths: string[] = [];
    const transport: Transport = request => {
      paths.push(request.path);
      return old.fake.transport(request);
    };
    for (const to of ['2.6.2', undefined])
      await old.upgrade({ to }, { planOnly: true }, old.connect(transport));
    expect(paths.join()).not.toMatch(/identity|policies/);
    expect(await dryRun(old, undefined, '2.6.3')).toContain('"shop/api"');
  });

  it('names an entity with its namespace, by the policies of that namespace', async () => {
    const old = await oldFake();
    await old.root.write('sys/namespaces/team');
    await old.root.sys.policies.write('teams', rule('identity.entity.metadata.team'));
    // The fake has no identities in namespaces.
    const steps = await dryRun(old, async request => {
      const isOfTeam = new Headers(request.headers).get('x-vault-namespace')?.startsWith('team');
      if (!isOfTeam || !request.path.includes('identity/')) return await old.fake.transport(request);
      const data = request.path.includes('/id/')
        ? { metadata: { team: 'a/b' } }
        : { keys: ['1', '2'], key_info: { 1: { name: 'shop/api' }, 2: { name: 'other' } } };
      return responseOf(200, JSON.stringify({ data }));
    });
    expect(steps).toContain('"shop/api" in team/');
    expect(steps).not.toContain('"other"');
  });

  it('names ten of 30,000 entities, the administrator first, and reads none of them', async () => {
    const old = await oldFake();
    const { entity_id: admin } = await old.root.auth.approle('people').login(await secretOf(old));
    const keys = [...Array.from({ length: 29_999 }, (_, at) => `id-${at}`), admin];
    const key_info = Object.fromEntries(keys.map(id => [id, { name: `shop/${id}` }]));
    let requests = 0;
    const steps = await dryRun(old, async request => {
      if (!request.path.includes('identity/')) return await old.fake.transport(request);
      requests++;
      return responseOf(200, JSON.stringify({ data: { keys, key_info } }));
    });
    const names = steps.match(/"shop\/[^"]+"/g);
    expect([requests, names?.length, names?.[0]]).toEqual([1, 10, `"shop/${admin}"`]);
    expect(steps).toMatch(/administrator.*29990 more/);
  });

  it.each<[string, () => ReturnType<typeof responseOf>]>([
    ['denied', () => responseOf(403, '{"errors":["permission denied"]}')],
    ['unknown to a gateway', () => responseOf(404, 'no such route')],
    ['a server error', () => responseOf(500, '{"errors":["internal error"]}')],
    ['an empty response', () => responseOf(200, '{}')],
    [
      'unknown to a mock',
      () => {
        throw new Error('unexpected request');
      },
    ],
  ])('reports the check as unchecked, and does not stop, if it is %s', async (_, respond) => {
    for (const blocked of ['identity/', 'sys/policies/acl']) {
      const old = await oldFake();
      await old.root.write('identity/entity', { name: 'shop/api' });
      const vault = old.connect(async request =>
        request.path.includes(blocked) ? respond() : await old.fake.transport(request),
      );
      const { unchecked, nextSteps } = await old.upgrade({}, { planOnly: true }, vault);
      expect(unchecked).toEqual([expect.stringContaining(blocked)]);
      // The built-in policy `default` is assumed if it cannot be read.
      expect(nextSteps.join().includes('"shop/api"')).toBe(blocked !== 'identity/');
    }
  });
});

async function secretOf({ root }: OldFake): Promise<{ roleId: string; secretId: string }> {
  const roles = root.auth.approle('people');
  return {
    roleId: await roles.readRoleId('admin'),
    secretId: (await roles.createSecretId('admin')).secret_id,
  };
}
