import { expect, it } from 'vitest';
import { unsealNode } from '../../../../src/lifecycle/index.ts';
import type { UpgradePlan } from '../../../../src/lifecycle/upgrade/upgrade-plan.ts';
import { responseOf } from '../../../support/response-of.ts';
import { type OldFake, oldFake, rewriting } from './old-fake.ts';

const restore = /never start \S+ on this data: restore before-\S+\.snap/.source;
const hasLed = new RegExp(`ollback: \\S+ has led already, so ${restore}`);
const isUnknown = new RegExp(`Rollback: it is unknown.*${restore}`);

/** Returns a plan whose `restart` fails for one node, after `meanwhile`. */
function failingAt(
  { plan }: OldFake,
  id: string,
  meanwhile = (): unknown => undefined,
): Partial<UpgradePlan> {
  return {
    async restart(node, options) {
      if (node.id !== id) return await plan.restart(node, options);
      await meanwhile();
      throw new Error('no route');
    },
  };
}

const rollbackOfPlan = async ({ upgrade }: OldFake): Promise<string | undefined> =>
  (await upgrade({}, { planOnly: true })).nextSteps.find(step => step.startsWith('rollback'));

it('upgradeCluster advises an in-place rollback as long as no node of the new version has been the leader', async () => {
  const old = await oldFake();
  expect(await rollbackOfPlan(old)).toBeUndefined();
  const inPlace = /ollback: 2.7.2 has not led.*start 2.6.2 again.*while \S+8200 stays the active node/;
  await expect(old.upgrade(failingAt(old, 'node3'))).rejects.toThrow(inPlace);
  expect(await rollbackOfPlan(old)).toMatch(inPlace);
  await expect(old.upgrade({ to: '2.6.2' })).rejects.toThrow(inPlace);
  old.fake.elect('node2');
  expect(await rollbackOfPlan(old)).toMatch(hasLed);
});

it('upgradeCluster rules out an in-place rollback if the leader runs the new version, even if the version history omits it', async () => {
  const old = await oldFake();
  const stale = old.connect(
    rewriting(old.fake.transport, text => text.replace('"2.6.2","2.7.2"', '"2.6.2"')),
  );
  const plan = failingAt(old, 'node3', () => old.fake.elect('node2'));
  await expect(old.upgrade(plan, {}, stale)).rejects.toThrow(hasLed);
});

it('upgradeCluster rules out an in-place rollback, and takes no second backup, if the version history shows that the new version was briefly the leader', async () => {
  const old = await oldFake({ product: 'vault' });
  const plan = failingAt(old, 'node3', () => ['node2', 'node1'].map(id => old.fake.elect(id)));
  await expect(old.upgrade(plan)).rejects.toThrow(hasLed);
  const files = [...old.store.files.keys()];
  old.fake.clock.advance('1m');
  expect(await rollbackOfPlan(old)).toMatch(hasLed);
  expect([...old.store.files.keys()]).toEqual(files);
});

it('upgradeCluster rules out an in-place rollback if a version between the old and the target one has been the leader', async () => {
  const old = await oldFake();
  const plan = failingAt(old, 'node2', async () => {
    old.fake.restart('node2', { flavor: 'openbao-2.7' });
    await unsealNode(old.root.withNode(old.fake.node('node2').url), old.keys);
    old.fake.elect('node2');
  });
  await expect(old.upgrade({ ...plan, to: '2.8.0' })).rejects.toThrow('Rollback: 2.7.2 has led already');
});

it('upgradeCluster reports rollback safety as unknown once the restart of the leader has begun', async () => {
  const old = await oldFake();
  await expect(old.upgrade(failingAt(old, 'node1'))).rejects.toThrow(isUnknown);
});

it('upgradeCluster reports rollback safety as unknown without an active node', async () => {
  const old = await oldFake();
  const plan = failingAt(old, 'node3', () => ['node3', 'node1'].map(id => old.fake.kill(id)));
  await expect(old.upgrade(plan)).rejects.toThrow(isUnknown);
});

it.each([403, 404, 500])(
  'upgradeCluster reports rollback safety as unknown if the version history returns %i',
  async status => {
    const old = await oldFake();
    const vault = old.connect(async request =>
      request.path.includes('version-history')
        ? responseOf(status, '{"errors":[]}')
        : await old.fake.transport(request),
    );
    await expect(old.upgrade(failingAt(old, 'node3'), {}, vault)).rejects.toThrow(isUnknown);
  },
);

it('upgradeCluster reports rollback safety as unknown if the leader steps down while its version history is read', async () => {
  const old = await oldFake();
  const vault = old.connect(async request => {
    const response = await old.fake.transport(request);
    if (request.path.includes('version-history')) old.fake.elect('node2');
    return response;
  });
  await expect(old.upgrade(failingAt(old, 'node3'), {}, vault)).rejects.toThrow(isUnknown);
});

it('upgradeCluster reports rollback safety as unknown while two nodes claim leadership', async () => {
  const old = await oldFake();
  let isSplit = false;
  const split = rewriting(old.fake.transport, (text, origin) =>
    isSplit && origin === old.fake.node('node3').url && text.includes('"leader_address"')
      ? JSON.stringify({ ...JSON.parse(text), is_self: true })
      : text,
  );
  const plan = failingAt(old, 'node3', () => {
    isSplit = true;
  });
  await expect(old.upgrade(plan, {}, old.connect(split))).rejects.toThrow(isUnknown);
});

it('upgradeCluster reports rollback safety as unknown between two builds of one release, which the version history conflates', async () => {
  const old = await oldFake();
  await expect(old.upgrade({ ...failingAt(old, 'node2'), to: '2.6.2+hsm' })).rejects.toThrow(isUnknown);
});

it('the rollback advice takes the old version from the backup when no node runs it any more', async () => {
  const old = await oldFake();
  await old.upgrade();
  expect(await rollbackOfPlan(old)).toContain('never start 2.6.2 on this data');
});

it('upgradeCluster keeps its first backup as the rollback target while rollback safety is unknown', async () => {
  const old = await oldFake();
  const vault = old.connect(async request =>
    request.path.includes('version-history')
      ? responseOf(403, '{"errors":[]}')
      : await old.fake.transport(request),
  );
  const plan = failingAt(old, 'node3');
  await expect(old.upgrade(plan, {}, vault)).rejects.toThrow(isUnknown);
  const files = [...old.store.files.keys()];
  old.fake.clock.advance('1m');
  await expect(old.upgrade(plan, { takeOver: true }, vault)).rejects.toThrow(`restore ${files[0]} by force`);
  expect([...old.store.files.keys()]).toEqual(files);
});
