/** Runs the programs of docs/kubernetes.md, unchanged, on servers that are configured as the Helm charts configure them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFailed, onTestFinished, type TestContext } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { type FlavorId, flavors, serverAvailable, waitUntil } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startKubernetes } from '../../support/logins/kubernetes-stand-in.ts';
import { needsProgram, notRun } from '../../support/needs-program.ts';
import { HelmRelease, podNames, type Values } from './helm/helm-release.ts';
import { type ProgramOptions, startProgram } from './helm/start-program.ts';
import { programOf } from './manual-on-terminal.ts';

const timeout = 600_000;
const page = (words: string): string => programOf('kubernetes.md', words);
const connect = page('openSession(');

/** The variables that the page assumes, before and after the cluster has an auth method. */
const withClient = `${connect.slice(0, connect.indexOf('const login'))} Object.assign(globalThis, { vault, tls });`;
const withSession = `${connect} Object.assign(globalThis, { vault, tls, session });`;
const withLibrary = `import * as client from '@org/vault-lifecycle';
  import * as lifecycle from '@org/vault-lifecycle/lifecycle';
  import * as node from '@org/vault-lifecycle/node';
  Object.assign(globalThis, client, lifecycle, node);`;
const withShares = `globalThis.shares = (await kubernetesKeyStore('vault-keys-1').load()).keys;`;
const withForwardedPorts = `const forwarded = [8200, 8201, 8202].map(port => 'https://localhost:' + port);
  const { keys, root_token } = await (await keyFile('keys.json')).load();
  globalThis.admin = new VaultClient({ address: forwarded[0], nodes: forwarded.slice(1), tls, token: root_token });
  globalThis.shares = keys;`;

const earlier: Partial<Record<FlavorId, FlavorId>> = {
  'openbao-2.7.2': 'openbao-2.6.2',
  'vault-2.0.1': 'vault-1.21.4',
};

async function install(context: TestContext, values: Values) {
  needsProgram(context, 'unshare');
  const release = await HelmRelease.install(values);
  onTestFinished(() => release[Symbol.asyncDispose]());
  onTestFailed(() => console.error(release.logTails(25)));
  const reviews = await startKubernetes();
  onTestFinished(async () => await reviews[Symbol.asyncDispose]());
  const jwt = reviews.token();

  const withPlan = `globalThis.plan = {
    init: { secret_shares: 3, secret_threshold: 2 },
    mounts: { secret: { type: 'kv-v2' } },
    policies: { admin: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }' },
    appRoles: { approle: { admin: { token_policies: ['admin'] }, app: {} } },
    async configure(root) {
      if ('kubernetes/' in (await root.sys.auth.list())) return;
      await root.sys.auth.enable('kubernetes', { type: 'kubernetes' });
      await root.write('auth/kubernetes/config', ${JSON.stringify(reviews.config)});
      await root.write('auth/kubernetes/role/app', {
        bound_service_account_names: 'app',
        bound_service_account_namespaces: 'default',
        audience: 'vault',
        token_policies: 'admin',
      });
    },
  };`;
  const start = (modules: readonly string[], options?: ProgramOptions) =>
    startProgram(release, [withLibrary, withPlan, ...modules], { jwt, ...options });
  const run = async (modules: readonly string[], options?: ProgramOptions): Promise<string> =>
    (await (await start(modules, options)).ended).trim();
  const statusOf = (pod: string) => {
    const { address, caPem: ca, servername } = release.server(pod);
    return new VaultClient({ address, tls: { ca, servername } }).sys.sealStatus();
  };
  const ownIdOf = (pod: string): string =>
    values.setNodeId ? pod : readFileSync(join(release.server(pod).dataDir, 'node-id'), 'utf8');
  /** Checks that the members are exactly the three running servers, and that each is an unsealed voter. */
  const expectThreeVoters = async (): Promise<void> => {
    const listed = await run([
      withSession,
      'console.log(JSON.stringify((await session.vault.raft.configuration()).servers));',
    ]);
    const members: { node_id: string; address: string; voter: boolean }[] = JSON.parse(listed);
    expect(members.map(({ address, node_id, voter }) => `${address} ${node_id} ${voter}`).sort()).toEqual(
      podNames.map(pod => `${pod}.vault-internal:8201 ${ownIdOf(pod)} true`),
    );
    for (const pod of podNames) expect((await statusOf(pod)).sealed).toBe(false);
  };
  return { release, start, run, statusOf, ownIdOf, expectThreeVoters };
}

describeOnServers("the code in the manual's Kubernetes guide", flavor => {
  it.for([
    ['generated node IDs', false],
    ['setNodeId', true],
  ] as const)(
    'bootstraps, unseals, backs up and replaces pods with %s',
    { timeout },
    async ([, setNodeId], context) => {
      const { release, start, run, statusOf, ownIdOf, expectThreeVoters } = await install(context, {
        image: flavor.id,
        setNodeId,
      });
      const bootstrap = (): Promise<string> => run([withClient, page('keyStore: kubernetesKeyStore(')]);
      await bootstrap();
      await expectThreeVoters();
      await run([withSession, `await session.vault.kv('secret').write('app', { value: 'kept' });`]);

      // Every pod gets a new IP address, and so a new api_addr.
      await Promise.all(podNames.map(pod => release.deletePod(pod)));
      await bootstrap();
      await expectThreeVoters();

      const unsealer = await start([withClient, page('keepUnsealed(')]);
      for (const pod of ['vault-1', await waitUntil('a pod is active', () => release.activePod())]) {
        const events = unsealer.output();
        await release.deletePod(pod);
        await waitUntil(`${pod} is unsealed`, () => unsealer.output() !== events);
        expect(unsealer.output().slice(events.length)).toBe(
          `opened https://${pod}.vault-internal.vault.svc:8200\n`,
        );
        expect((await statusOf(pod)).sealed).toBe(false);
      }
      unsealer.stop();

      const backUpThrough = (client: string): Promise<string> =>
        run([withSession, `console.log((await takeBackup(${client}, backupFolder('backups'))).snapshot);`]);
      const service = (name: string): string => `session.vault.withNodes(['https://${name}.vault.svc:8200'])`;
      expect(await backUpThrough('session')).toMatch(/\.snap$/);
      expect(await backUpThrough(service('vault-active'))).toMatch(/\.snap$/);
      await expect(backUpThrough(service('vault'))).rejects.toThrow('NO_ACTIVE_NODE');

      const [address, id] = [release.server('vault-2').address, ownIdOf('vault-2')];
      await run([withSession, withShares, page('removeNode(')]);
      expect([release.server('vault-2').address === address, ownIdOf('vault-2') === id]).toEqual([
        false,
        setNodeId,
      ]);
      await run([withSession, withShares, page('removeNode(')], { args: ['--only-join'] });
      await expectThreeVoters();
      expect(
        await run([withSession, `console.log((await session.vault.kv('secret').get('app')).data.value);`]),
      ).toBe('kept');
    },
  );

  it('keeps every login beyond the pod of a bootstrap, also if the Job is retried', {
    timeout,
  }, async context => {
    const { release, run } = await install(context, { image: flavor.id, setNodeId: true });
    const bootstrap = (change = ''): Promise<string> =>
      run([withClient, `plan.emergencyLogin = true; ${change}`, page('keyStore: kubernetesKeyStore(')]);
    await expect(bootstrap('plan.configure = () => process.exit(1);')).rejects.toThrow();
    await bootstrap();
    const asRoot = `await vault.withToken((await kubernetesKeyStore('vault-keys-1').load()).root_token).sys.mounts.list();`;
    await expect(run([withClient, asRoot])).rejects.toThrow('PERMISSION_DENIED');
    await bootstrap();

    const { address, caPem: ca, servername } = release.server('vault-0');
    const { auth } = new VaultClient({ address, tls: { ca, servername } });
    for (const [mount, role] of [
      ['approle', 'admin'],
      ['approle', 'app'],
      ['emergency', 'emergency'],
    ] as const) {
      const { data } = JSON.parse(release.appliedSecrets.get(`vault-${mount}-${role}`) ?? '{}');
      const login = await auth
        .approle(mount)
        .login({ role_id: atob(data.role_id), secret_id: atob(data.secret_id) });
      expect(login.metadata).toMatchObject({ role_name: role });
    }
  });

  it('bootstraps, backs up, replaces and restarts pods through forwarded ports', {
    timeout,
  }, async context => {
    const { release, run, ownIdOf, expectThreeVoters } = await install(context, {
      image: flavor.id,
      setNodeId: false,
    });
    const onLaptop = (...modules: string[]): Promise<string> =>
      run([withClient, ...modules], { onLaptop: true });
    const withKeyFile = `plan.keyStore = await keyFile('keys.json');`;
    await onLaptop(withKeyFile, page('apiAddress:'));
    await expectThreeVoters();
    const backup = `console.log((await takeBackup(admin, backupFolder('backups'))).snapshot);`;
    expect(await onLaptop(withForwardedPorts, backup)).toMatch(/\.snap$/);

    const oldId = ownIdOf('vault-2');
    const replace = (leaderApiAddress: string | undefined, timeoutMs: number): Promise<string> =>
      onLaptop(
        withForwardedPorts,
        `const node = { id: 'vault-2', vault: admin.withNode('https://localhost:8202') };
        const join = {
          shares,
          leaderApiAddress: ${JSON.stringify(leaderApiAddress)},
          tls: { leader_ca_cert: tls.ca, leader_tls_servername: tls.servername },
        };
        const report = await replaceNode(admin, { oldId: '${oldId}', node, join }, { timeoutMs: ${timeoutMs} });
        console.log(JSON.stringify(report.nextSteps));`,
      );
    const active = 'https://vault-active:8200';
    await expect(replace(active, timeout)).rejects.toThrow(`vault-2 is the member ${oldId} itself`);
    release.deleteVolume('vault-2');
    await release.deletePod('vault-2');
    await release.untilPodsRun();
    await expect(replace(undefined, 12_000)).rejects.toThrow('pass "leaderApiAddress"');
    expect(await replace(active, timeout)).toBe('[]');
    await expectThreeVoters();

    const before = podNames.map(pod => release.server(pod).address);
    const addresses = podNames.map((pod, index) => [ownIdOf(pod), `https://localhost:${8200 + index}`]);
    await onLaptop(
      withForwardedPorts,
      `import { execFile } from 'node:child_process';
      import { promisify } from 'node:util';
      const restart = ({ address }) => promisify(execFile)('kubectl', ['-n', 'vault', 'delete', 'pod', 'vault-' + address.at(-1)]);
      const addresses = ${JSON.stringify(Object.fromEntries(addresses))};
      await upgradeCluster(admin, { shares, addresses, restart }, { pauseMs: 0 });`,
    );
    expect(podNames.filter(pod => before.includes(release.server(pod).address))).toEqual([]);
    await expectThreeVoters();
  });

  if (flavor.product === 'openbao')
    it('fails the bootstrap if the Helm value setNodeId has changed the node ID of a pod', {
      timeout,
    }, async context => {
      const { release, run } = await install(context, { image: flavor.id, setNodeId: false });
      const bootstrap = (): Promise<string> => run([withClient, page('keyStore: kubernetesKeyStore(')]);
      await bootstrap();
      await bootstrap();
      release.values.setNodeId = true;
      await release.deletePod('vault-2');
      await expect(bootstrap()).rejects.toThrow('the leader gets no heartbeat from');
    });

  const from = earlier[flavor.id];
  if (from !== undefined)
    it(`upgrades pods that have generated node IDs, starting from ${from}`, { timeout }, async context => {
      if (!serverAvailable(from).ok) notRun(context, from);
      const { release, run, statusOf, expectThreeVoters } = await install(context, {
        image: from,
        setNodeId: false,
      });
      await run([withClient, page('keyStore: kubernetesKeyStore(')]);
      const upgrade = (...flags: string[]): Promise<string> =>
        run([withSession, withShares, page('upgradeCluster(')], { args: [flavor.version, ...flags] });
      await upgrade();
      expect((await statusOf('vault-0')).version).toBe(flavors[from].version);
      release.values.image = flavor.id;
      await upgrade('--apply');
      for (const pod of podNames) expect((await statusOf(pod)).version).toBe(flavor.version);
      await expectThreeVoters();
    });
});
