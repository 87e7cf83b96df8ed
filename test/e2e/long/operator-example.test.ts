import { type ChildProcess, exec } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { operatorIn } from '../../package/examples/run-operator.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { restartCommand } from '../../support/restart-command.ts';
import { operate } from '../../unit/lifecycle/survey/operator-example.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';
import { bootstrapHardened } from './bootstrap-hardened.ts';

describeOnServers('the example 07-operator', flavor => {
  it('runs every command, and prints no secret', { timeout: 300_000 }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'product' });
    const { rootToken: token, keys } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    await operate({
      folder: cluster.folder,
      token,
      addresses: cluster.nodes.map(({ address }) => address),
      keys: keys.slice(0, 2),
      sealAll: () => Promise.all(cluster.nodes.map(node => node.restart())),
    });
  });

  it('the printed commands finish a restore after Ctrl-C, and undo it after that rerun', {
    timeout: 600_000,
    retry: 0,
  }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    const { keys, root_token: token } = await cluster.bootstrap();
    const vault = cluster.vault.withToken(token);
    const input = `${keys.slice(0, 3).join('\n')}\n`;
    const env = {
      VAULT_TOKEN: token,
      VAULT_CACERT: join(cluster.first.folder, 'ca.pem'),
      PATH: dirname(process.execPath),
    };
    const { run } = operatorIn(cluster.folder, { addresses: vault.nodes });
    const commandsIn = (screen: string): string[] => screen.match(/(?<=^ +)node .*/gm) ?? [];
    async function paste(command: string | undefined): Promise<string> {
      const running = promisify(exec)(`${command} --yes`, { cwd: cluster.folder, env });
      running.child.stdin?.end(input);
      const { code = 0, stdout, stderr } = await running.catch(error => error);
      expect(code, stderr + stdout).toBe(0);
      return stdout;
    }
    await vault.sys.mounts.enable('kv', { type: 'kv' });
    await vault.write('kv/app', { word: 'last night' });
    const { snapshot } = JSON.parse((await run('backup backups --json', { env })).out);
    await vault.write('kv/app', { word: 'today' });

    let child: ChildProcess | undefined;
    await using restarts = await restartCommand(async id => {
      await cluster.node(id).restart();
      child?.kill('SIGINT');
    });
    const first = await run(['restore', 'backups', snapshot, '--yes', '--restart', restarts.command], {
      input,
      env,
      onStart: started => (child = started),
    });
    console.info(first.err + first.out);
    expect(first).toMatchObject({ code: 130, out: expect.stringMatching(/ sealed$/m) });

    const [unseal, rerun, undo] = commandsIn(first.out);
    await paste(unseal);
    expect(commandsIn(await paste(rerun))).toEqual([undo]);
    expect((await vault.read('kv/app'))?.data).toEqual({ word: 'last night' });
    await paste(undo);
    expect((await vault.read('kv/app'))?.data).toEqual({ word: 'today' });
  });

  it('doctor exits with 0 on a well-configured cluster of three', { timeout: 300_000 }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    const { admin, token } = await bootstrapHardened(cluster);
    await admin.raft.autopilot.configure({ cleanup_dead_servers: true, min_quorum: 3 });
    const addresses = cluster.nodes.map(({ address }) => address);
    // No setting makes Vault 1 require a token for a rekey.
    const accepted = flavor.version.startsWith('1.') ? ['KEY-3', 'VER-1'] : ['VER-1'];
    const rules = {
      adminPolicies: ['admin'],
      expectedMembers: cluster.nodes.map(({ id }) => id),
      lastDrillAt: new Date().toISOString(),
      ignore: accepted.map(id => ({ id, reason: 'needs a newer server', until: '2999-01-01' })),
    };
    writeFileSync(join(cluster.folder, 'rules.json'), JSON.stringify(rules));
    const env = { VAULT_CACERT: join(cluster.first.folder, 'ca.pem') };
    const { run } = operatorIn(cluster.folder, { addresses, token });
    expect(await run('backup backups', { env })).toMatchObject({ code: 0 });

    const doctor = 'doctor --tokens --backups backups --rules rules.json';
    // Standbys learn of the token a moment later, and the leader's metrics still cover the bootstrap.
    await expect
      .poll(() => run(doctor, { env }), { timeout: 60_000, interval: 1000 })
      .toMatchObject({ code: 0, out: expect.stringMatching(/^Verdict: fine/) });
    const { out } = await run(doctor, { env });
    expect(/^TLS-2 +manual +the leader passes/m.test(out)).toBe(flavor.product === 'vault');

    // A node that was left out is a gap that the operator can close, so it is not excused.
    const withoutOne = operatorIn(cluster.folder, { addresses: addresses.slice(0, 2), token });
    expect(await withoutOne.run(doctor, { env })).toMatchObject({
      code: 3,
      out: expect.stringMatching(/^TLS-2 +unknown/m),
    });
  });
});
