import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { programIn } from '../../package/examples/run-operator.ts';
import { type ServerCluster, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { AgeKey } from '../../unit/node/keys/age/age-tool.ts';
import { programOf } from '../long/manual-on-terminal.ts';
import { startHardenedCluster } from './hardened-cluster.ts';

/** Runs a program of the manual with the cluster's addresses, and expects three voters and a private key file. */
async function runOn(cluster: ServerCluster, code: string) {
  const { folder, first, caPem: ca = '' } = cluster;
  writeFileSync(join(folder, 'ca.pem'), ca);
  const local = code.replaceAll(/https:\/\/10\.0\.0\.(\d):8200/g, (_, n) => cluster.node(`node${n}`).address);
  expect(local).not.toContain('10.0.0.');
  const program = programIn(folder, local);
  const run = () => program.run([]);
  const { out, ...result } = await run();
  expect(result).toEqual({ code: 0, err: '' });

  const file = join(folder, 'keys.json');
  const readKeys = () => readFileSync(file, 'utf8');
  const vault = new VaultClient({
    address: first.address,
    tls: { ca },
    token: JSON.parse(readKeys()).root_token,
  });
  expect((await vault.raft.configuration()).servers.map(({ voter }) => voter)).toEqual([true, true, true]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  return { out, run, readKeys };
}

describeOnServers('the first programs of the manual', flavor => {
  it.each([
    ['without retry_join', () => startCluster({ flavor: flavor.id, nodes: 3, tls: true, audit: true })],
    ['from renderServerConfig', () => startHardenedCluster(flavor)],
  ])('docs/core.md builds a cluster of servers %s, and a second run keeps the keys', async (_, start) => {
    await using cluster = await start();
    const { out, run, readKeys } = await runOn(cluster, programOf('core.md', 'sys.init'));
    expect(out).toMatch(/'node3' +│ false +│ true/);
    expect(out).toContain("audit devices: [ 'file");
    expect(out).toContain("policies: [ 'app', 'default' ]");
    expect(out).toContain('the snapshot is intact');

    const keys = readKeys();
    expect((await run()).err).toContain('KeysExistError');
    expect(readKeys() === keys).toBe(true);
  });

  it("the README bootstraps a cluster, and can run again with the holder's root token", async context => {
    needsProgram(context, 'age', 'age-keygen');
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, tls: true });
    const { folder, first, caPem: ca = '' } = cluster;
    writeFileSync(join(folder, 'ca.pem'), ca);
    const [alice] = ['alice', 'bob', 'carol'].map(name => {
      const key = new AgeKey();
      onTestFinished(() => key.remove());
      writeFileSync(join(folder, `${name}.pub`), `${key.recipient}\n`);
      return key;
    });
    const addresses = JSON.stringify(cluster.nodes.map(({ address }) => address));
    const code = programOf('../README.md', 'bootstrapCluster(').replace(/`https:.*`/, `${addresses}[n - 1]`);
    expect(code).not.toContain('10.0.0.');
    expect(await programIn(folder, code).run([])).toMatchObject({ code: 0, err: '' });

    const token = alice!.open(join(folder, 'envelopes', 'root-token-alice.age')).trim();
    const vault = new VaultClient({ address: first.address, tls: { ca }, token });
    expect((await vault.raft.configuration()).servers.map(({ voter }) => voter)).toEqual([true, true, true]);

    const rerun = code.replace('(nodes, plan)', '(nodes, plan, { token: process.argv[2] })');
    expect(await programIn(folder, rerun).run([token])).toMatchObject({ code: 0, err: '' });
  });
});
