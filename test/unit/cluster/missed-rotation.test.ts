import { describe, expect, it } from 'vitest';
import { readRotatedTerm } from '../../../src/cluster/missed-rotation.ts';
import { planRecovery, removeNode, surveyCluster, unsealCluster } from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';

/** node3 is down during a rotation, and returns sealed after this time. No election follows. */
async function site(downFor: string) {
  const cluster = unsealedCluster({ flavor: 'openbao-2.7', seed: 1 });
  const { fake, vault } = cluster;
  fake.kill('node3');
  await vault.write('sys/rotate', {});
  fake.clock.advance(downFor);
  fake.restart('node3');
  return cluster;
}

describe('a standby that has missed a key rotation', () => {
  it('is named, and the healthy one is not removed', async () => {
    const { fake, vault, shares } = await site('3m');
    const { nextSteps } = await unsealCluster(vault, shares);
    expect(nextSteps).toEqual([
      expect.stringContaining(`${fake.node('node3').url} is unsealed, but has missed`),
    ]);
    fake.clock.advance('1m');
    expect(planRecovery(await surveyCluster(vault)).action).not.toBe('nothing');
    expect(await failure(removeNode(vault, 'node2'))).toMatchObject({ code: 'QUORUM_AT_RISK' });
  });

  it('does not make a call fail whose token may not read the key status', async () => {
    const { vault, shares } = await site('3m');
    const { client_token } = await vault.auth.token.create({ policies: ['default'] });
    expect((await unsealCluster(vault.withToken(client_token), shares)).nextSteps).toEqual([]);
  });
});

it('a standby that has missed a key rotation cannot find a leader that was elected in the same millisecond', async () => {
  const { fake, vault, shares, nodeOf } = unsealedCluster({
    flavor: 'openbao-2.7',
    seed: 1,
    timing: { activationMs: 0 },
  });
  fake.kill('node3');
  await vault.write('sys/rotate', {});
  fake.elect('node2');
  fake.clock.advance('3m');
  fake.restart('node3');
  await unsealCluster(vault, shares);
  expect((await failure(nodeOf('node3').vault.sys.leader())).message).toContain('no decryption key');
});

it('a standby that returns in time for the new key is healthy', async () => {
  const { fake, vault, shares } = await site('1m');
  expect((await unsealCluster(vault, shares)).nextSteps).toEqual([]);
  fake.clock.advance('5m');
  expect(planRecovery(await surveyCluster(vault)).action).toBe('nothing');
  expect((await removeNode(vault, 'node2', { planOnly: true })).plan.refusals).toEqual([]);
});

it("judges the age of the key by the leader's clock", async () => {
  const { fake, vault, connect } = unsealedCluster({ flavor: 'openbao-2.7', seed: 1 });
  await vault.write('sys/rotate', {});
  const { clock } = vault;
  const ahead = connect({
    clock: {
      nowMs: () => clock.nowMs() + 3_600_000,
      monotonicMs: () => clock.monotonicMs(),
      schedule: clock.schedule.bind(clock),
    },
  }).withNode(fake.node('node1').url);
  expect(await readRotatedTerm(ahead, undefined)).toBeUndefined();
  fake.clock.advance('3m');
  expect(await readRotatedTerm(ahead, undefined)).toBe(2);
});
