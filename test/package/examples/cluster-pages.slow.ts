/** Runs programs of the manual that need a fake cluster. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { bootstrapCluster, storedShares, unsealNode } from '../../../src/lifecycle/index.ts';
import { keyFile } from '../../../src/node/index.ts';
import { runProgram } from '../../interop/libraries/manual-reader.ts';
import { emptyCluster, unsealedCluster } from '../../support/fake-cluster.ts';
import { testFolder } from '../../unit/audit/logs.ts';

const onFake = [/address:/, 'transport: fake.transport, clock, $&'] as const;
const inFolder = [/['`]\S+\.json['`]/g, 'join(folder, $&)'] as const;

test('the client of docs/failover.md waits for an election when its first node is down', async () => {
  const { fake, clock, token } = unsealedCluster();
  fake.kill('node1');
  const created = await runProgram('failover', 'forMs', {
    given: { fake, clock, token },
    edits: [onFake, [/'https:\/\/vault-(\d)\.example:8200'/g, 'fake.nodes[$1].url']],
    keep: "vault.withToken(token).auth.token.create({ policies: ['default'] })",
  });
  expect(created).toMatchObject({ policies: ['default'] });
});

test('the procedure of docs/api.md removes a node, and prints its progress', async () => {
  const { vault } = unsealedCluster({ nodes: 4 });
  const log = vi.fn();
  await runProgram('api', 'removeNode', { given: { vault, console: { log } } });
  const { servers } = await vault.raft.configuration();
  expect(servers.map(({ node_id }) => node_id)).toEqual(['node1', 'node3', 'node4']);
  expect(log.mock.calls.flat()).toEqual(['plan', 'change', 'finished']);
});

test('docs/bootstrap.md bootstraps a cluster whose emergency login restores the administrator login, and keeps its limits', async () => {
  const { fake, clock, nodeOf } = emptyCluster();
  const { vault } = nodeOf('node1');
  const folder = testFolder();
  const saved = (name: string) => JSON.parse(readFileSync(join(folder, name), 'utf8'));
  const given = { fake, clock, vault, folder, join };

  await runProgram('bootstrap', 'const plan', {
    given,
    edits: [onFake, inFolder, [/`https:.*`/, 'fake.nodes[n - 1].url']],
  });
  expect(fake.nodes.map(({ sealed }) => sealed)).toEqual([false, false, false]);
  expect((await vault.auth.approle().login(saved('app.json'))).policies).toContain('app');

  const logIn = () => vault.auth.approle().login(saved('admin.json'));
  const roles = vault.withToken((await logIn()).client_token).auth.approle();
  await roles.writeRole('admin', { secret_id_ttl: 86_400 });
  rmSync(join(folder, 'admin.json'));
  await runProgram('bootstrap', 'withRootToken', {
    given,
    edits: [inFolder],
    typed: [() => saved('keys.json').keys],
  });
  expect(await roles.readRole('admin')).toMatchObject({ secret_id_ttl: 86_400 });
  expect((await logIn()).policies).toContain('admin');
});

test('the handler of KEYS_NOT_HANDED_OVER in docs/errors.md saves shares that unseal the node', async () => {
  const node = emptyCluster({ nodes: 1 }).nodeOf('node1');
  const error = await bootstrapCluster([node], {
    init: { secret_shares: 1, secret_threshold: 1 },
    onKeys: () => Promise.reject(new Error('the disk is full')),
  }).catch((error: unknown) => error);
  const folder = testFolder();
  const rescue = runProgram('errors', 'takeKeys', { given: { error, folder, join }, edits: [inFolder] });
  await expect(rescue).rejects.toBe(error);
  await unsealNode(node.vault, storedShares(await keyFile(join(folder, 'rescued-keys.json'))));
  expect((await node.vault.sys.sealStatus()).sealed).toBe(false);
});
