/** Runs agents and proxies behind the load balancers of docs/failover.md, with and without the rule for redirects. */
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { transit } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import {
  flavorIds,
  flavors,
  initAndUnseal,
  type ServerCluster,
  startCluster,
  waitUntil,
} from '../../servers/index.ts';
import { startAgent, startHaproxy, startNginx } from './start-proxies.ts';

const recipe = (name: string): string =>
  readFileSync(new URL(`../../../examples/recipes/${name}`, import.meta.url), 'utf8');
const commands = ['agent', 'proxy'] as const;

const safeBalancers = Object.entries({
  HAProxy: (cluster: ServerCluster) =>
    startHaproxy(cluster, 'http', text => text + recipe('agent-haproxy.cfg')),
  nginx: (cluster: ServerCluster) =>
    startNginx(cluster, text => text.replace('server {\n', line => line + recipe('agent-nginx.conf'))),
});

/** With this header a standby always redirects, as it otherwise does only for a moment of an election. */
const forceRedirects = { 'X-Vault-No-Request-Forwarding': 'true' };

const requested = 'default for 60 s';
const revoked = 'revoked';

async function createToken(vault: VaultClient): Promise<string> {
  try {
    const { policies, lease_duration } = await vault.auth.token.create({ policies: ['default'], ttl: '60s' });
    return `${policies} for ${lease_duration} s`;
  } catch (error) {
    if (String(error).includes('the new token was revoked')) return revoked;
    throw error;
  }
}

describe.for(flavorIds)('%s', flavor => {
  const dropsBody = flavors[flavor].product === 'vault';
  let cluster: ServerCluster;
  let token: string;
  let root: VaultClient;

  beforeAll(async () => {
    cluster = await startCluster({ flavor, nodes: 3 });
    token = (await initAndUnseal(cluster)).rootToken;
    const nodes = cluster.nodes.map(({ address }) => address);
    root = new VaultClient({ address: cluster.first.address, nodes, token });
    await root.sys.mounts.enable('transit', { type: 'transit' });
    await transit(root).keys.create('orders');
  });
  afterAll(() => cluster?.stop());

  /** Creates enough tokens for a round-robin balancer to choose every node. */
  async function tokensAfterRedirects(address: string): Promise<Set<string>> {
    const vault = new VaultClient({ address, token, headers: forceRedirects, reads: 'any' });
    const tokens = new Set<string>();
    for (const _ of cluster.nodes) tokens.add(await createToken(vault));
    return tokens;
  }

  it.for(commands)(
    `the %s ${dropsBody ? 'drops' : 'keeps'} the body when a redirect reaches it`,
    async command => {
      await using balancer = await startHaproxy(cluster, 'http');
      await using agent = await startAgent(cluster, balancer, flavor, command);
      const expected = dropsBody ? [requested, revoked] : [requested];
      expect(await tokensAfterRedirects(agent.address)).toEqual(new Set(expected));
    },
  );

  if (!dropsBody) return;

  describe.for(safeBalancers)('behind %s with the rule for redirects', ([, startBalancer]) => {
    it.for(commands)('a redirected write through the %s is retried with its body', async command => {
      await using balancer = await startBalancer(cluster);
      await using agent = await startAgent(cluster, balancer, flavor, command);
      expect(await tokensAfterRedirects(agent.address)).toEqual(new Set([requested]));
    });

    it('a step-down fails no encryption, and creates no token with other policies', async () => {
      await using balancer = await startBalancer(cluster);
      await using agent = await startAgent(cluster, balancer, flavor, 'agent');
      const vault = new VaultClient({ address: agent.address, token });
      const outcomes = new Set<string>();
      let running = true;
      const loops = [
        () =>
          transit(vault)
            .encrypt('orders', 'x')
            .then(() => 'encrypted', String),
        // The leader cancels the writes that it is processing, with or without an agent.
        () =>
          createToken(vault).catch(error => (error.retryable && !error.unsent ? undefined : String(error))),
      ].map(async call => {
        while (running) {
          const outcome = await call();
          if (outcome !== undefined) outcomes.add(outcome);
          await setTimeout(20);
        }
      });
      try {
        await waitUntil('both calls have returned', () => outcomes.size >= 2);
        const before = (await root.sys.leader()).leader_address;
        await root.sys.stepDown();
        await waitUntil('another node is active', async () => {
          const { leader_address } = await root.sys.leader();
          return Boolean(leader_address) && leader_address !== before;
        });
        for (const { address } of cluster.nodes)
          await waitUntil('each node reaches the leader', () => createToken(root.withNode(address)));
      } finally {
        running = false;
        await Promise.all(loops);
      }
      expect(outcomes).toEqual(new Set(['encrypted', requested]));
    });
  });
});
