import { expect, it } from 'vitest';
import { notesBetween } from '../../../../src/cluster/version-changes.ts';
import { oldFake } from './old-fake.ts';

it.each([
  ['openbao', '2.6.2', '2.7.1', true],
  ['openbao', '2.6.3', '2.6.4', true],
  ['openbao', '2.7.0', '2.7.3', true],
  ['openbao', '2.6.2', '2.6.2', false],
  ['openbao', '2.6.2', '2.7.0', false],
  ['openbao', '2.6.4', '2.7.3', false],
  ['openbao', '2.7.1', '2.7.2', false],
  ['vault', '2.6.2', '2.7.1', false],
  ['vault', '2.0.1', '2.1.0', true],
  ['vault', '2.0.0', '2.0.1', false],
  ['vault', '2.1.0', '2.2.1', false],
] as const)('an upgrade of %s from %s to %s has a warning: %s', (product, from, to, expected) => {
  expect(notesBetween(product, from, to).length > 0).toBe(expected);
});

it.each([true, false])(
  'upgradeCluster names the Kubernetes auth mounts whose tokens cannot be renewed (planOnly: %s)',
  async planOnly => {
    const { root, upgrade } = await oldFake();
    await root.write('sys/namespaces/shop');
    await root.write('shop/sys/auth/pods', { type: 'kubernetes' });
    const { nextSteps } = await upgrade({}, { planOnly });
    expect(nextSteps).toContainEqual(expect.stringMatching(/^shop\/auth\/pods\/: .*cannot be renewed/));
  },
);

it('upgradeCluster does not warn of renewals if another auth method is mounted at kubernetes/', async () => {
  const { root, upgrade } = await oldFake();
  await root.write('sys/auth/kubernetes', { type: 'jwt' });
  const { nextSteps } = await upgrade({}, { planOnly: true });
  expect(nextSteps.join()).not.toContain('renewed');
});

it.each([
  ['2.1.0', true],
  ['2.0.1', false],
])('a dry run of an upgrade to Vault %s warns of duplicate attributes: %s', async (to, expected) => {
  const { upgrade } = await oldFake({ product: 'vault' });
  const { nextSteps } = await upgrade({ to }, { planOnly: true });
  expect(nextSteps.join().includes('duplicate attributes')).toBe(expected);
});
