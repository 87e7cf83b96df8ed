import { join } from 'node:path';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import {
  auditCluster,
  bootstrapCluster,
  rekeyCluster,
  removeNode,
  surveyCluster,
  takeBackup,
  unsealNode,
} from '../../../src/lifecycle/index.ts';
import { backupFolder, keyFile } from '../../../src/node/index.ts';
import { startCluster } from '../../servers/index.ts';
import { startConsul } from '../../servers/start-consul.ts';
import { describeOnServer, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';

describeOnServer('vault-2.0.1', 'a cluster without raft', ({ id: flavor }) => {
  it.each([
    ['file', 1],
    ['consul', 3],
  ] as const)('is bootstrapped, rekeyed, unsealed and surveyed on %s storage', async (storage, count) => {
    await using consul = storage === 'consul' ? await startConsul() : undefined;
    const extraStorage = consul && `address = "${consul.address}"`;
    await using cluster = await startCluster({ flavor, storage, nodes: count, extraStorage });
    showLogsIfThisTestFails(cluster);
    const nodes = cluster.nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address }) }));
    const keyStore = await keyFile(join(cluster.folder, 'keys.json'));
    const plan = {
      init: { secret_shares: 3, secret_threshold: 2 },
      keyStore,
      mounts: { kv: { type: 'kv' } },
    };
    const states = ['active', 'standby', 'standby'].slice(0, count);
    for (const run of ['first', 'second']) {
      const report = await bootstrapCluster(nodes, plan);
      expect(report.nodes.map(node => node.state).sort(), `${run} run`).toEqual(states);
    }

    const old = await keyStore.load();
    const vault = nodes[0].vault.withNodes(cluster.nodes.map(node => node.address)).withToken(old.root_token);
    await vault.kv1('kv').write('app', { colour: 'blue' });
    const newStore = await keyFile(join(cluster.folder, 'keys-2.json'));
    const rekey = {
      backup: false as const,
      shares: old.keys,
      secret_shares: 4,
      secret_threshold: 2,
      keyStore: newStore,
    };
    expect(await rekeyCluster(vault, rekey)).toMatchObject({ valid: 'new' });

    await Promise.all(cluster.nodes.map(node => node.restart()));
    await expect(unsealNode(nodes[0].vault, old.keys)).rejects.toMatchObject({ code: 'SHARES_REJECTED' });
    for (const node of nodes) await unsealNode(node.vault, (await newStore.load()).keys.slice(2));
    expect(await vault.kv1('kv').read('app')).toEqual({ colour: 'blue' });

    const survey = await surveyCluster(vault);
    expect(survey.nodes.map(node => node.state).sort()).toEqual(states);
    expect(auditCluster(survey)).toContainEqual(expect.objectContaining({ id: 'AUD-1', result: 'fail' }));

    const needsRaft = { code: 'UNSUPPORTED_BY_SERVER', message: expect.stringMatching(/raft/) };
    await expect(removeNode(vault, 'node1')).rejects.toMatchObject(needsRaft);
    await expect(takeBackup(vault, backupFolder(join(cluster.folder, 'backups')))).rejects.toMatchObject(
      needsRaft,
    );
  });
});
