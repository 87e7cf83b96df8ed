import { TransportTimeout } from '../../../../src/http/transport.ts';
import {
  addNode,
  type ClusterNode,
  joinNode,
  removeNode,
  replaceNode,
  unsealNode,
} from '../../../../src/lifecycle/index.ts';
import { responseOf } from '../../../support/response-of.ts';
import { briefly, type Operator, type Row, type Site } from './site.ts';

function add(site: Site, node: ClusterNode = site.addSpare()): Operator {
  return {
    run: () => addNode(site.vault, node, { shares: site.shares }, briefly),
    follow(said) {
      if (/data directory aside|wipe its data/.test(said)) site.fake.wipe(node.id);
      else if (said.includes('SIGKILL')) site.fake.restart(node.id);
    },
  };
}

function replace(site: Site): Operator {
  const change = { oldId: 'node3', node: site.addSpare(), join: { shares: site.shares } };
  return { run: () => replaceNode(site.vault, change, briefly) };
}

/** Adds a node that something removes after each join. */
async function addRemoved(site: Site): Promise<Operator> {
  const { run, follow } = add(site);
  const remove = async (): Promise<void> => {
    await site.vault.raft.removePeer('node4');
    site.fake.clock.advance('10s');
  };
  await run(false).then(remove);
  return { run: isRerun => run(isRerun).then(remove), follow: said => follow?.(said) };
}

function joinSealed(site: Site, sealsAt: RegExp): Operator {
  const { vault: member, shares, fake } = site;
  const ids = fake.nodes.map(({ id }) => id);
  const node = site.addSpare();
  site.intercept(sealsAt, (_, send) => {
    for (const id of ids) fake.seal(id);
    return send();
  });
  return { run: () => joinNode(node, { member, shares }, briefly), follow: () => site.unseal(...ids) };
}

export const memberRows: readonly Row[] = [
  {
    advice: 'Stop this node, move its data directory aside',
    cause: 'a new node is stopped during each join',
    arrange(site) {
      site.fake.faults.on({ path: 'sys/unseal' }).respond(500, { errors: ['cluster already has state'] });
      return add(site);
    },
  },
  {
    advice: 'A wrong share hangs a node',
    cause: 'a new node hangs at each unseal',
    arrange(site) {
      site.intercept(/sys\/unseal/, () => Promise.reject(new TransportTimeout(1000)));
      return add(site);
    },
  },
  {
    advice: 'on it, and run this again',
    cause: 'a new node is too old to lead',
    only: 'openbao-2.7',
    arrange(site) {
      const operator = add(site);
      site.fake.restart('node4', { flavor: 'openbao-2.6' });
      return operator;
    },
  },
  {
    advice: 'restart it before it joins again',
    cause: 'a node is removed after each join',
    only: 'vault-2.0',
    arrange: addRemoved,
  },
  {
    advice: 'takes no share',
    cause: 'a node is removed before it is unsealed',
    only: 'vault-2.0',
    async arrange(site) {
      const operator = await addRemoved(site);
      return {
        ...operator,
        run: isRerun => (isRerun ? operator.run(true) : unsealNode(site.node('node4').vault, site.shares)),
      };
    },
  },
  {
    advice: 'Unseal more than half of the members',
    cause: 'something seals every member before a join',
    arrange: site => joinSealed(site, /sys\/leader/),
  },
  {
    advice: 'cannot join, since the cluster is sealed',
    cause: 'something seals every member during a join',
    arrange: site => joinSealed(site, /raft\/join/),
  },
  {
    advice: 'run this again with it as "id"',
    cause: 'a new node is added under the wrong ID',
    arrange: site => add(site, { ...site.addSpare(), id: 'other' }),
  },
  {
    advice: 'and add it again with an empty data directory ("addNode")',
    cause: 'a new node has the ID of a member',
    arrange(site) {
      const { fake, vault } = site;
      const { run } = add(site);
      // The fake's IDs are unique, so this shows the new node in the place of node3, as a server would.
      site.rewrite(/raft\/configuration/, (_, { data }) => {
        const all: { node_id: string }[] = Object(data).config.servers;
        const joined = all.find(({ node_id }) => node_id === 'node4');
        const others = all.filter(({ node_id }) => node_id < 'node3');
        return (
          joined !== undefined && {
            data: { config: { servers: [...others, { ...joined, node_id: 'node3' }] } },
          }
        );
      });
      return {
        run,
        async follow() {
          await vault.raft.removePeer('node4');
          fake.wipe('node4');
          await removeNode(vault, 'node3');
          fake.wipe('node3');
          await add(site, site.node('node3')).run(false);
        },
      };
    },
  },
  {
    advice: 'may not have caught up',
    cause: 'a replacement never catches up',
    arrange(site) {
      site.rewrite(/sys\/leader/, id => id === 'node4' && { raft_applied_index: 1 });
      return replace(site);
    },
  },
  {
    advice: 'and run this again. … was not removed',
    cause: 'a replacement fails its setup',
    only: 'openbao-2.7',
    arrange(site) {
      const location = `${site.fake.node('node1').url}/v1/sys`;
      const redirect = {
        ...responseOf(307, ''),
        header: (name: string) => (/^location$/i.test(name) ? location : undefined),
      };
      site.intercept(/ui\/mounts/, (id, send) => (id === 'node4' ? redirect : send()));
      return replace(site);
    },
  },
  {
    advice: 'is still a member; run this again',
    cause: 'another voter has died during a replacement',
    arrange(site) {
      site.intercept(/raft\/join/, (_, send) => {
        site.fake.kill('node2');
        return send();
      });
      return replace(site);
    },
  },
  {
    advice: 'run this again when the cause is fixed',
    cause: 'the connection breaks at each removal',
    arrange(site) {
      site.fake.faults.on({ path: /remove-peer/ }).reset('before');
      return replace(site);
    },
  },
  {
    advice: 'is still a voter; run this again',
    cause: 'a leader that is to be removed wins the leadership back',
    arrange(site) {
      site.rewrite(/sys\/leader/, (id, { is_self }) => {
        if (is_self && id !== 'node1') site.fake.elect('node1');
        return false;
      });
      return { run: () => removeNode(site.vault, 'node1', { ...briefly, stepDown: true }) };
    },
  },
];
