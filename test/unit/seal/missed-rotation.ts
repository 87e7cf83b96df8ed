/** The same steps for the fake and, since they wait two minutes, for real servers before a release. */
import { expect } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { pollUntil } from '../../../src/core/poll.ts';
import { sleep } from '../../../src/core/wait.ts';
import { findLeader, rotateKeyring, unsealNode } from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';

interface Cluster {
  /** Has a root token, and knows all three nodes. The first one leads. */
  readonly vault: VaultClient;
  readonly shares: readonly string[];
  stop(index: number): unknown;
  start(index: number): unknown;
}

export async function missRotation({ vault, shares, stop, start }: Cluster): Promise<void> {
  const { clock } = vault;
  const waiting = {
    clock,
    where: 'test',
    timeoutMs: 90_000,
    intervalMs: 250,
    missing: () => 'the expected response',
  };
  const absentNode = vault.withNode(vault.nodes[2] as string);
  const restart = async (index: number): Promise<void> => {
    await stop(index);
    await start(index);
    await unsealNode(vault.withNode(vault.nodes[index] as string), shares);
  };
  const knowsLeader = () =>
    absentNode.sys.leader().then(
      ({ leader_address }) => Boolean(leader_address),
      () => false,
    );
  expect((await rotateKeyring(vault)).nextSteps).toEqual([]);
  // Standbys check for a new key every ten seconds.
  await sleep(clock, 12_000, waiting);

  await stop(2);
  const { term, nextSteps } = await rotateKeyring(vault);
  expect(nextSteps).toEqual([
    expect.stringContaining(`${vault.nodes[2]} may have missed the new encryption key`),
  ]);
  await sleep(clock, 12_000, waiting);
  await vault.sys.stepDown();
  await sleep(clock, 150_000, waiting);
  await findLeader(vault);

  await restart(2);
  const { message } = (await pollUntil(
    () => failure(absentNode.sys.leader()).catch(() => undefined),
    Boolean,
    waiting,
  )) as Error;
  expect(message).toContain(`no decryption key available for term ${term}`);
  expect(message).toContain('restart it');

  await restart(2);
  await pollUntil(knowsLeader, Boolean, waiting);
}
