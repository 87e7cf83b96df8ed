import { describe, expect, it } from 'vitest';
import type { UpgradePlan } from '../../../../src/lifecycle/upgrade/upgrade-plan.ts';
import { failure } from '../../../support/failure.ts';
import { type OldFake, oldFake, rewriting } from './old-fake.ts';

const assumesShares = /share|unseal (?:it|every)/;

async function messageOf(
  old: OldFake,
  changes: Partial<UpgradePlan>,
  vault = old.connect(),
): Promise<string> {
  const { message } = await failure(old.upgrade(changes, {}, vault));
  expect(message).not.toMatch(assumesShares);
  return message;
}

describe('if a node unseals itself on an unexpected version, upgradeCluster', () => {
  it.each([undefined, '2.6.6'])('urges its old version while the leader has that (to: %s)', async to => {
    const old = await oldFake({ seal: 'transit' });
    expect(await messageOf(old, { to })).toMatch(
      /node2 came back with 2.7.2.*stop it now.*start 2.6.2 on it/,
    );
  });

  it('does not wait for that process to exit', async () => {
    const old = await oldFake({ seal: 'transit' });
    let restartedMs = 0;
    await messageOf(old, {
      to: undefined,
      restart(node, options) {
        restartedMs = old.fake.clock.now();
        return old.plan.restart(node, options);
      },
    });
    expect(old.fake.clock.now() - restartedMs).toBeLessThan(10_000);
  });

  it.each([
    ['has led', 60_000, /2.7.2 has led already.*never start 2.6.2/],
    ['may have led', 0, /stop it now.*unknown whether 2.7.2 has led/],
  ])('does not advise the old version if the unexpected one %s', async (_, laterMs, advice) => {
    const old = await oldFake({ seal: 'transit', nodes: 1 });
    const message = await messageOf(old, {
      to: undefined,
      allowDowntime: true,
      async restart(node, options) {
        await old.plan.restart(node, options);
        old.fake.clock.advance(laterMs);
      },
    });
    expect(message).toMatch(advice);
    expect(message).not.toMatch(/start 2.6.2 on it|old configuration/);
  });

  it('urges the new version if the node has the old one, and the new one has led', async () => {
    const old = await oldFake({ seal: 'transit' });
    const restart: UpgradePlan['restart'] = (node, options) => {
      if (node.id !== 'node1') return old.plan.restart(node, options);
      old.fake.elect('node2');
      return old.fake.restart('node1');
    };
    expect(await messageOf(old, { restart })).toMatch(/stop it now.*start 2.7.2 on it/);
  });

  it('urges nothing if the node has only kept its old version', async () => {
    const old = await oldFake({ seal: 'transit' });
    const message = await messageOf(old, { restart: ({ id }) => old.fake.restart(id) });
    expect(message).toContain('2.6.2 instead of 2.7.2');
    expect(message).not.toContain('stop it now');
  });
});

describe('with auto-unseal, upgradeCluster', () => {
  it('points to the key and the log of a node that stays sealed', async () => {
    const old = await oldFake({ seal: 'transit' });
    const sealed = rewriting(old.fake.transport, text =>
      text.replace(/"sealed":false(?=.*"version":"2.7.2")/, '"sealed":true'),
    );
    expect(await messageOf(old, {}, old.connect(sealed))).toMatch(/node2 did not unseal.* log.* key/);
  });

  it('points to the key and the log of a node that does not start', async () => {
    const old = await oldFake({ seal: 'transit' });
    const message = await messageOf(old, { restart: ({ id }) => old.fake.kill(id) });
    expect(message).toMatch(/node2 did not come back.* log.* key/);
  });

  it('does not ask for shares for a node that was sealed by hand', async () => {
    const old = await oldFake({ seal: 'transit' });
    expect(await messageOf(old, { restart: ({ id }) => old.fake.seal(id) })).toContain('not restarted');
    expect(await messageOf(old, {})).toContain('No node was restarted');
  });

  it('advises to keep the key of the seal for a rollback', async () => {
    const { upgrade } = await oldFake({ seal: 'transit' });
    expect((await upgrade()).nextSteps.at(-1)).toMatch(/^keep before-.* KMS key/);
  });
});
