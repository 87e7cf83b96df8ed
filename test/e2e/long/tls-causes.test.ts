import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { assert, expect, it, onTestFinished } from 'vitest';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { causes } from '../../package/conventions/causes/causes.ts';
import { expectNamed, expectText, textOf } from '../../package/conventions/causes/expect-named.ts';
import {
  createCertificateAuthority,
  type FlavorId,
  type IssuedCertificate,
  initAndUnseal,
  plainRequest,
  type ServerNode,
  startCluster,
  waitUntil,
} from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failureOf } from '../../support/failure.ts';
import { temporaryFile } from '../../support/logins/temporary-file.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';

const oldCa = createCertificateAuthority('old CA');
const newCa = createCertificateAuthority('new CA');
const bundle = oldCa.caPem + newCa.caPem;
const login = appRole({ roleId: 'app', secretId: 'app' });
/** A backup searches for the leader before it fails, and a session retries with backoff. */
const patiently = { timeoutMs: 180_000 };

type Job = (
  vault: VaultClient,
  options: { signal?: AbortSignal; timeoutMs?: number },
  shares: readonly string[],
) => Promise<unknown>;

/** One procedure for each way to wait for a cluster. The table on the fake has all of them. */
const procedures: Readonly<Record<string, Job>> = {
  findLeader: (vault, options) => lifecycle.findLeader(vault, options),
  takeBackup: (vault, { signal, timeoutMs }) =>
    lifecycle.takeBackup(vault, new MemoryStore(), { signal, leaderTimeoutMs: timeoutMs }),
  rehearseShares: (vault, options, shares) => lifecycle.rehearseShares(vault, shares, options),
  removeNode: (vault, options) =>
    lifecycle.removeNode(vault, 'node3', { planOnly: true, stepDown: true, ...options }),
  upgradeCluster: (vault, options, shares) =>
    lifecycle.upgradeCluster(vault, { shares, restart() {} }, { planOnly: true, ...options }),
  openSession: async (vault, { signal, timeoutMs }) =>
    (await openSession(vault, login, { signal, openWithinMs: timeoutMs })).close(),
};

describeOnServers('a cluster with TLS', ({ id }) => {
  it.each([
    ['an untrusted CA', newCa.issue(), 'https:'],
    ['an expired certificate', oldCa.issue({ notAfter: new Date(Date.now() - 60_000) }), 'https:'],
    ['a wrong host name', oldCa.issue({ dnsNames: ['other.example'], ipAddresses: [] }), 'https:'],
    ['http:// for https://', oldCa.issue(), 'http:'],
  ])('procedures and keepUnsealed name %s, and work without it', async (name, certificate, scheme) => {
    const cause = causes[name];
    assert(cause);
    const { client, serve, shares } = await startSite(id);
    await serve(certificate);
    const vault = client(oldCa.caPem, scheme);
    const events: object[] = [];
    await using _keeper = lifecycle.keepUnsealed(vault, {
      shares,
      hold: () => false,
      onEvent: event => events.push(event),
    });

    await Promise.all(
      Object.entries(procedures).map(async ([what, run]) => {
        expectNamed(await failureOf(run(vault, { timeoutMs: 3000 }, shares)), cause, what);
        const signal = AbortSignal.timeout(3000);
        expectNamed(await failureOf(run(vault, { signal }, shares)), cause, `${what} at a deadline`);
      }),
    );
    const plan = lifecycle.planRecovery(await lifecycle.surveyCluster(vault));
    expectText(lifecycle.renderRunbook(plan), cause, 'planRecovery');
    await waitUntil('keepUnsealed reports each node', () => events.length >= 3);
    for (const event of events) expectText(textOf(event), cause, 'keepUnsealed');

    await serve(oldCa.issue());
    const repaired = scheme === 'https:' ? vault : client(oldCa.caPem);
    for (const run of Object.values(procedures)) await run(repaired, {}, shares);
    expect(events).toHaveLength(3);
  });

  it('running handles report a CA that they do not trust, and recover once their file has it', {
    timeout: 480_000,
  }, async () => {
    const cause = causes['an untrusted CA'];
    assert(cause);
    const site = await startSite(id);
    const { events, session, caFile, untilWorking } = await startHandles(site, oldCa.caPem);

    await site.serve(newCa.issue());
    // Open connections and resumed TLS sessions hide a new certificate until the node restarts.
    await Promise.all(site.nodes.map(node => node.restart()));
    for (const [name, list] of Object.entries(events)) {
      await waitUntil(
        `the ${name} reports it`,
        () => cause.named.test(textOf(list.filter(isAlarm))),
        patiently,
      );
      expectText(textOf(list), cause, name);
    }
    await waitUntil('health() reports it', () => cause.named.test(textOf(session.health())), patiently);

    writeFileSync(caFile, newCa.caPem);
    await untilWorking();
  });

  it('running handles raise no alarm during the CA rotation of the manual', {
    timeout: 480_000,
  }, async () => {
    const site = await startSite(id);
    const { events, caFile, untilWorking } = await startHandles(site, oldCa.caPem);

    writeFileSync(caFile, bundle);
    await site.serve(newCa.issue());
    writeFileSync(caFile, newCa.caPem);
    await site.restartInTurn(); // This forces a full handshake with each node.
    await untilWorking();

    const alarms = Object.values(events).flat().filter(isAlarm);
    expect(textOf(alarms)).not.toMatch(/certificate/);
    // Any restart can break the connection of a renewal, which is then retried.
    expect(alarms.filter(({ type }) => type !== 'renewal-failed')).toEqual([]);
    await lifecycle.takeBackup(site.client(newCa.caPem), new MemoryStore());
  });
});

/** Three nodes with certificates of the old CA. */
async function startSite(flavor: FlavorId) {
  const cluster = await startCluster({ flavor, nodes: 3, tls: { ...oldCa, caPem: bundle } });
  onTestFinished(() => cluster.stop());
  showLogsIfThisTestFails(cluster);
  const { keys: shares, rootToken: token } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });

  function client(ca: string, scheme = 'https:'): VaultClient {
    const [address = '', ...nodes] = cluster.nodes.map(node => node.address.replace('https:', scheme));
    return new VaultClient({ address, nodes, token, ...(scheme === 'https:' && { tls: { ca } }) });
  }

  function clientFromEnv(VAULT_CACERT: string): VaultClient {
    const [VAULT_ADDR, ...nodes] = cluster.nodes.map(node => node.address);
    return new VaultClient({ ...fromEnv({ VAULT_ADDR, VAULT_CACERT }), nodes, token });
  }

  /** Replaces the certificate of each node, without a restart. */
  async function serve({ certificatePem, keyPem }: IssuedCertificate): Promise<void> {
    const { serialNumber } = new X509Certificate(certificatePem);
    for (const node of cluster.nodes) {
      writeFileSync(join(node.folder, 'tls-cert.pem'), certificatePem);
      writeFileSync(join(node.folder, 'tls-key.pem'), keyPem);
      node.signal('SIGHUP');
      await waitUntil(
        `${node.id} has reloaded`,
        async () => (await servedSerial(node.address)) === serialNumber,
      );
    }
  }

  /** Restarts the leader last, after a step-down. Something else must unseal each node. */
  async function restartInTurn(): Promise<void> {
    const leader = await lifecycle.findLeader(root);
    const isLeader = ({ address }: ServerNode): boolean => leader.nodes.includes(address);
    for (const node of [...cluster.nodes.filter(one => !isLeader(one)), ...cluster.nodes.filter(isLeader)]) {
      const untilStandby = (): Promise<unknown> =>
        waitUntil(`${node.id} follows a leader`, async () => {
          const { body } = await plainRequest(node, 'GET', 'sys/leader');
          return Boolean(body?.['leader_address']) && body?.['leader_address'] !== node.address;
        });
      if (isLeader(node)) await leader.sys.stepDown().then(untilStandby);
      await node.restart();
      await untilStandby();
    }
  }

  const root = client(bundle);
  await root.write('sys/auth/approle', { type: 'approle' });
  await root.write('auth/approle/role/app', { role_id: 'app', token_period: '15s' });
  await root.write('auth/approle/role/app/custom-secret-id', { secret_id: 'app' });
  return { shares, client, clientFromEnv, serve, restartInTurn, nodes: cluster.nodes };
}

/** Each handle has its own connections, as in three programs. */
async function startHandles({ clientFromEnv, shares }: Awaited<ReturnType<typeof startSite>>, ca: string) {
  const events: Record<'keeper' | 'schedule' | 'session', { type: string }[]> = {
    keeper: [],
    schedule: [],
    session: [],
  };
  const caFile = temporaryFile(ca);
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const into = (list: object[]) => ({ signal: stop.signal, onEvent: (event: object) => list.push(event) });
  void lifecycle.keepUnsealed(clientFromEnv(caFile), { shares, hold: () => false, ...into(events.keeper) });
  lifecycle.backupSchedule(
    clientFromEnv(caFile),
    { store: new MemoryStore(), everyMs: 5000 },
    into(events.schedule),
  );
  const session = await openSession(clientFromEnv(caFile), login, into(events.session));

  const until = (type: string, list: { type: string }[], from = list.length): Promise<unknown> =>
    waitUntil(`the event "${type}"`, () => list.slice(from).some(event => event.type === type), patiently);
  await Promise.all([until('saved', events.schedule), until('renewed', events.session)]);

  async function untilWorking(): Promise<void> {
    await Promise.all([
      waitUntil(
        'each node is unsealed',
        () => events.keeper.filter(({ type }) => type === 'opened').length === 3,
      ),
      until('saved', events.schedule),
      until('renewed', events.session),
    ]);
    await waitUntil('the session is fresh', () => session.health().state === 'fresh');
  }
  return { events, session, caFile, untilWorking };
}

function isAlarm({ type }: { type: string }): boolean {
  return /failed|held|expired|lost/.test(type);
}

async function servedSerial(address: string): Promise<string> {
  const { hostname: host, port } = new URL(address);
  const socket = connect({ host, port: Number(port), rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const { serialNumber } = socket.getPeerCertificate();
  socket.destroy();
  return serialNumber;
}
