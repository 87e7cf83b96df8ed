import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { saveSnapshot, unsealNode, writePeersJson } from '../../../src/lifecycle/index.ts';
import { fileSink } from '../../../src/node/index.ts';
import { runProgram } from '../../interop/libraries/manual-reader.ts';
import { outputOf, textOf } from '../../package/examples/migration-pages.ts';
import { editedProgram } from '../../package/examples/run-on-fake.ts';
import { freePort } from '../../servers/free-port.ts';
import { initAndUnseal, startCluster, unsealWith } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { testFolder } from '../../unit/audit/logs.ts';

const opening = `
  import { VaultClient } from '@org/vault-lifecycle';
  import { fromEnv } from '@org/vault-lifecycle/node';
  const vault = new VaultClient(fromEnv());
  const shares = process.env.SHARES.split(',');`;

describeOnServers('docs/from-cli.md, with a private CA,', flavor => {
  it('joins two nodes, and takes one snapshot with each of its two jobs', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, tls: true });
    const { folder, first, nodes, caPem: ca = '' } = cluster;
    writeFileSync(join(folder, 'ca.pem'), ca);
    const leader = new VaultClient({ address: first.address, tls: { ca }, retry: { forMs: 60_000 } });
    const { keys, root_token } = await leader.sys.init({ secret_shares: 3, secret_threshold: 2 });
    await unsealNode(leader, keys);
    const root = leader.withToken(root_token);
    await root.sys.mounts.list();
    const run = (program: string, VAULT_ADDR: string, more = {}) =>
      outputOf(
        { language: 'ts', code: opening + program },
        { folder, env: { VAULT_ADDR, VAULT_CACERT: 'ca.pem', SHARES: keys.join(), ...more } },
      );

    const joinProgram = editedProgram('from-cli.md', 'raft.join', { 'https://10.0.0.1:8200': first.address });
    for (const { address } of nodes.slice(1)) await run(joinProgram, address);
    expect((await root.raft.configuration()).servers).toHaveLength(3);

    const snapshots = () => readdirSync(folder).filter(name => name.endsWith('.snap'));
    const token = { VAULT_TOKEN: root_token };
    for (const { address } of nodes) await run(editedProgram('from-cli.md', 'is_self', {}), address, token);
    expect(snapshots()).toHaveLength(1);
    await run(editedProgram('from-cli.md', 'no HTTPS', {}), cluster.node('node2').address, token);
    expect(snapshots()).toHaveLength(2);
  });
});

describeOnServers('the snapshot job for every node in docs/from-cli.md', flavor => {
  it('saves a snapshot on the leader, and exits with 1 once the quorum is lost', async () => {
    await using cluster = await startCluster({ flavor: flavor.id });
    const { folder, first } = cluster;
    const { keys, rootToken } = await initAndUnseal(cluster);
    const code = opening + editedProgram('from-cli.md', 'is_self', {});
    const env = { VAULT_ADDR: first.address, VAULT_TOKEN: rootToken, SHARES: '' };
    const job = () => outputOf({ language: 'ts', code }, { folder, env });
    await job();

    // With a second voter that never starts, the node cannot be elected.
    await first.stop();
    const peers = [
      { id: first.id, address: new URL(first.clusterAddress).host },
      { id: 'absent', address: `127.0.0.1:${await freePort()}` },
    ];
    writeFileSync(join(first.dataDir, 'raft/peers.json'), writePeersJson(peers));
    await first.start();
    await unsealWith(first, keys);

    await expect(job()).rejects.toMatchObject({ code: 1, stderr: expect.stringMatching(/no leader/) });
    expect(readdirSync(folder).filter(name => name.endsWith('.snap'))).toHaveLength(1);
  });
});

describeOnServers('"Test a backup on a new server" in docs/from-cli.md', flavor => {
  const options = { flavor: flavor.id, allowApiAudit: true, timing: 'restore' } as const;

  async function backUp(file: string, auditFile: string) {
    await using production = await startCluster(options);
    const { keys, rootToken } = await initAndUnseal(production, { shares: 3, threshold: 3 });
    const vault = new VaultClient({ address: production.first.address, token: rootToken });
    await vault.sys.audit.enable('file', { type: 'file', options: { file_path: auditFile } });
    await vault.sys.mounts.enable('secret', { type: 'kv' });
    await vault.secrets('secret').write('app/db', { user: 'app' });
    await saveSnapshot(vault, fileSink(file));
    return { shares: keys, token: rootToken };
  }

  it('names the error and the log line of an unwritable audit file, and passes once it is writable', async () => {
    const folder = testFolder();
    const [file, logs] = [join(folder, 'raft.snap'), join(folder, 'logs')];
    mkdirSync(logs);
    const { shares, token } = await backUp(file, join(logs, 'audit.log'));
    async function testBackup() {
      await using spare = await startCluster(options);
      const vault = new VaultClient({ address: spare.first.address, token, retry: { forMs: 12_000 } });
      const outcome = await runProgram('from-cli', 'restoreSnapshot(', {
        given: { vault, shares },
        edits: [[/raft\.snap/, file]],
      }).then(
        () => 'restored',
        error => error.code,
      );
      return { outcome, log: spare.first.logTail(1000) };
    }

    // Unlike a mode, a file in place of the folder also stops a server that runs as root.
    rmSync(logs, { recursive: true });
    writeFileSync(logs, '');
    const { outcome, log } = await testBackup();
    const section = textOf('from-cli.md')
      .split(/^## /m)
      .find(text => text.startsWith('Test a backup'));
    expect(outcome).toBe('NO_ACTIVE_NODE');
    expect(log).toContain('post-unseal setup failed');
    for (const words of [outcome, 'post-unseal setup failed', 'audit']) expect(section).toContain(words);

    rmSync(logs);
    mkdirSync(logs);
    expect((await testBackup()).outcome).toBe('restored');
  });
});
