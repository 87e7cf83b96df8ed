import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { bootstrapCluster } from '../../../src/lifecycle/index.ts';
import { startServers } from '../../contract/server-target.ts';
import { runProgram } from '../../interop/libraries/manual-reader.ts';
import { checkDrift } from '../../package/examples/operator-diff.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { planEachStep } from '../../unit/lifecycle/bootstrap/planned-life.ts';

describeOnServers('a dry run of bootstrapCluster', flavor => {
  it("predicts each step of a cluster's bootstrap", { timeout: 400_000 }, async () => {
    const subject = await startServers(flavor.id, { nodes: 3 });
    onTestFinished(() => subject.stop());
    await planEachStep(subject, flavor.id.startsWith('vault'));
  });

  it('detects configuration drift, and rejects an autopilot value of 0, which has no effect', {
    timeout: 400_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id });
    const { rootToken: token, keys: shares } = await initAndUnseal(cluster);
    const { id, address } = cluster.first;
    await checkDrift(id, address, token);

    const vault = new VaultClient({ address, token });
    await vault.raft.autopilot.configure({ min_quorum: 3, max_trailing_logs: 5 });
    const init = { secret_shares: 1, secret_threshold: 1 };
    const run = (min_quorum: number) =>
      bootstrapCluster([{ id, vault }], { init, onKeys() {}, autopilot: { min_quorum } }, { token, shares });
    await expect(run(0)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
    const plan = { init, onKeys() {}, autopilot: { max_trailing_logs: 6 } };
    const given = { nodes: [{ id, vault }], plan: { ...plan, admin: () => vault } };
    expect(await runProgram('bootstrap', 'planOnly', { given, keep: 'preview.changes' })).toHaveLength(1);
    await vault.sys.seal();
    expect((await run(3)).changes).toMatchObject([{ kind: 'member' }]);
  });
});
