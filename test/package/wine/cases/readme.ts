import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainRequest, startCluster } from '../../../servers/index.ts';
import { readmePrograms } from '../../install/readme-programs.ts';
import type { Server } from '../server.ts';
import type { Cases, WineProject } from '../wine-project.ts';

type Check = (source: string, project: WineProject, server: Server) => Promise<void>;

/** For each heading of the README: what its program needs, and the effect that it must have. */
const checks: Readonly<Record<string, Check>> = {
  async 'Read a secret'(source, project, { env, rootToken }) {
    const withToken = { env: { ...env, VAULT_TOKEN: rootToken } };
    equal(await project.runSource(source, withToken), 'shop\n');
  },

  async 'Keep a service logged in'(source, project, { vault, env }) {
    await vault.sys.auth.enable('approle', { type: 'approle' });
    await vault.write('auth/approle/role/app', { role_id: 'role-id', token_policies: ['app'] });
    await vault.write('auth/approle/role/app/custom-secret-id', { secret_id: 'secret-id' });
    // Windows finds /run/secrets on the current drive.
    const folder = join(project.wine.driveC, 'run', 'secrets');
    mkdirSync(folder, { recursive: true });
    for (const name of ['role-id', 'secret-id']) writeFileSync(join(folder, name), `${name}\r\n`);
    equal(await project.runSource(`${source}console.log(data.user);`, { env }), 'shop\n');
  },

  async 'Bootstrap a cluster'(source, project) {
    const address = /`https:\/\/10\.0\.0\..*?`/;
    // The program must never run with the README's own addresses.
    match(source, address);
    await using cluster = await startCluster({ nodes: 3, tls: true });
    const program = source.replace(
      address,
      `${JSON.stringify(cluster.nodes.map(node => node.address))}[n - 1]`,
    );
    project.write({ 'ca.pem': cluster.caPem! });
    for (const name of ['alice', 'bob', 'carol'])
      await project.run(`age-keygen -o ${name}.key && age-keygen -y -o ${name}.pub ${name}.key`);
    await project.runSource(program);
    const token = (await project.run('age -d -i alice.key envelopes/root-token-alice.age')).trim();
    const { body } = await plainRequest(cluster.first, 'GET', 'sys/storage/raft/configuration', { token });
    const servers: { node_id: string; voter: boolean }[] = Object(body?.['data']).config.servers;
    deepEqual(servers.flatMap(server => (server.voter ? server.node_id : [])).sort(), [
      'node1',
      'node2',
      'node3',
    ]);
  },

  async 'Split a key into Shamir shares'(source, project) {
    equal(await project.runSource(`${source}console.log(Buffer.from(key).equals(restored));`), 'true\n');
  },

  async 'Test without a server'(source, project) {
    const read = "console.log((await vault.kv('secret').get('app')).data.colour);";
    equal(await project.runSource(source + read), 'blue\n');
  },

  async 'Back up a cluster'(source, project, { env, rootToken }) {
    const given = `
      import { VaultClient } from '@org/vault-lifecycle';
      import { fromEnv } from '@org/vault-lifecycle/node';
      const vault = new VaultClient(fromEnv());`;
    await project.runSource(given + source, { env: { ...env, VAULT_TOKEN: rootToken } });
    await project.expect('tar -xzf vault.snap && sha256sum --check SHA256SUMS', /^state\.bin: OK$/m);
  },
};

export const readme: Cases = {
  async 'each program of the README has a test'() {
    deepEqual(
      readmePrograms.map(([heading]) => heading),
      Object.keys(checks),
    );
  },
  ...Object.fromEntries(
    Object.entries(checks).map(([heading, check]) => [
      `the README's "${heading}" works and exits`,
      (project: WineProject, server: Server) => {
        const source = new Map(readmePrograms).get(heading);
        ok(source, 'the README has no such program');
        return check(source, project, server);
      },
    ]),
  ),
};
