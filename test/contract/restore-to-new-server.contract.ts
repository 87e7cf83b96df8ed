// @module-tag heavy

/** The usual test of a backup: initialize one new server, force the restore, and unseal with the backup's shares. */
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { restoreSnapshot } from '../../src/lifecycle/index.ts';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

let lost: ReadySubject;
let snapshot: Uint8Array;

beforeAll(async () => {
  lost = await startReady({ shares: 5, threshold: 3 });
  await lost.root.sys.mounts.enable('app', { type: 'kv' });
  await lost.root.kv1('app').write('a', { value: 'kept' });
  snapshot = new Uint8Array(await new Response(await lost.root.raft.snapshot()).arrayBuffer());
  await lost.stop();
});

interface Restored {
  readonly subject: ReadySubject;
  readonly node: SubjectNode;
  readonly steps: string;
}

async function restoreToNewServer(shares: number, threshold: number): Promise<Restored> {
  const subject = await startReady({ nodes: 2, members: 1, shares, threshold, timing: 'restore' });
  onTestFinished(() => subject.stop());
  const vault = subject.connect({ token: subject.rootToken, clock: subject.clock });
  // The server does not respond while it restores, so the fake's time has to pass during a request too.
  const ticker = setInterval(() => subject.fake?.clock.advance(100), 1);
  const restoring = restoreSnapshot(vault, snapshot, { force: true });
  const { state, nextSteps } = await restoring.finally(() => clearInterval(ticker));
  expect(state).toBe('restart-needed');
  expect(nextSteps[0]).toMatch(/sealed itself.* is expected .*A full disk seals it too/);
  return { subject, node: subject.nodes[0] as SubjectNode, steps: nextSteps.join('\n') };
}

async function unseal({ subject, node }: Restored): Promise<void> {
  for (const key of lost.unsealKeys.slice(0, lost.threshold)) await subject.at(node).sys.unseal({ key });
}

async function expectBackupServed({ subject, node }: Restored): Promise<void> {
  const vault = subject.at(node).withToken(lost.rootToken);
  await subject.eventually('it is active', async () => (await vault.sys.health()).state === 'active');
  expect(await vault.kv1('app').read('a')).toEqual({ value: 'kept' });
  expect(await vault.sys.sealStatus()).toMatchObject({ n: 5, t: 3 });
}

it.for([5, 3])(
  "a forced restore to a new server with the backup's threshold and %i shares needs no restart",
  async shares => {
    const restored = await restoreToNewServer(shares, 3);
    expect(restored.steps).toContain(`unseal ${restored.node.address} with the key shares`);
    expect(restored.steps).not.toContain('restart every node');
    await unseal(restored);
    await expectBackupServed(restored);

    // A member can join only if the unseal has loaded the backup's raft TLS key too.
    const { subject, node } = restored;
    const joining = subject.nodes[1] as SubjectNode;
    await subject.at(joining).raft.join({ leader_api_addr: node.address });
    await unseal({ ...restored, node: joining });
    const vault = subject.at(joining).withToken(lost.rootToken);
    const read = await subject.eventually('the new member serves', () => vault.kv1('app').read('a'));
    expect(read).toEqual({ value: 'kept' });
  },
);

it.for([1, 2])('a forced restore to a new server with a threshold of %i needs a restart', async threshold => {
  const restored = await restoreToNewServer(threshold === 1 ? 1 : 5, threshold);
  expect(restored.steps).toMatch(new RegExp(`restart every node.*previous threshold of ${threshold}`));
  // The fake takes the backup's threshold at once.
  if (restored.subject.fake === undefined) await expect(unseal(restored)).rejects.toThrow();
  await restored.node.kill();
  await restored.node.start();
  await unseal(restored);
  await expectBackupServed(restored);
});
