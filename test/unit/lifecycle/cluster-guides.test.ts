/** Runs the programs of the cluster guides that no test runs on real servers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { keyFile } from '../../../src/node/index.ts';
import { runProgram } from '../../interop/libraries/manual-reader.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { type UnsealedCluster, unsealedCluster } from '../../support/fake-cluster.ts';

/** Saves the keys as `vault operator init` prints them, and returns the path. */
function saveInitOutput({ shares, token }: UnsealedCluster): string {
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  const path = join(folder, 'init.txt');
  const lines = shares.map((share, index) => `Unseal Key ${index + 1}: ${share}\n`);
  writeFileSync(path, `${lines.join('')}\nInitial Root Token: ${token}\n`, { mode: 0o600 });
  return path;
}

it('the bootstrap guide unseals a restarted cluster', async () => {
  const { fake, vault, shares } = unsealedCluster();
  for (const { id } of fake.nodes) fake.restart(id);
  await runProgram('bootstrap', 'unsealCluster(', { given: { vault }, typed: [() => [...shares]] });
  expect(fake.nodes.map(({ sealed }) => sealed)).toEqual([false, false, false]);
});

it('the bootstrap guide unseals a restarted node automatically', async () => {
  const cluster = unsealedCluster();
  const { fake, vault } = cluster;
  const path = saveInitOutput(cluster);
  const stop = new AbortController();
  const log = vi.fn(() => stop.abort());
  fake.restart('node2');
  await runProgram('bootstrap', 'keepUnsealed(', {
    given: { vault, keyStore: await keyFile(path), signal: stop.signal, console: { log } },
    edits: [
      [/'\/etc\/vault-hold'/, JSON.stringify(`${path}.hold`)],
      [/onEvent:/, 'signal, $&'],
    ],
  });
  expect(log.mock.calls).toEqual([['opened', fake.node('node2').url]]);
});

it('the bootstrap guide verifies the shares of an existing cluster', async () => {
  const cluster = unsealedCluster();
  const log = vi.fn();
  await runProgram('bootstrap', 'rehearseShares(', {
    given: { vault: cluster.vault, path: saveInitOutput(cluster), console: { log } },
    edits: [[/'init\.txt'/, 'path']],
  });
  expect(log.mock.calls[0]).toMatchObject([{ proven: { length: 5 }, wrong: [] }]);
});

it('the membership guide replaces a failed node', async () => {
  const { fake, clock, vault, token, shares } = unsealedCluster();
  fake.add();
  fake.elect('node2');
  fake.kill('node1');
  await runProgram('members', 'replaceNode(', {
    given: { fake, clock, token, shares },
    edits: [
      [/'https:\/\/(node\d):8200'/g, "fake.node('$1').url"],
      [/address:/g, 'transport: fake.transport, clock, $&'],
    ],
  });
  const { servers } = await vault.raft.configuration();
  expect(servers.map(({ node_id }) => node_id)).toEqual(['node2', 'node3', 'node4']);
});
