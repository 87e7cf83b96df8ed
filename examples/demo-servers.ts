/** Three empty servers for the demo: the fake, or real processes. */
import { VaultClient } from '@org/vault-lifecycle';
import type { ClusterNode } from '@org/vault-lifecycle/lifecycle';
import { createFakeCluster } from '@org/vault-lifecycle/testing';
import { flavorIdOf, startCluster } from '../test/servers/index.ts';

export interface Servers extends AsyncDisposable {
  readonly what: string;
  readonly nodes: readonly ClusterNode[];
  /** One client that knows all nodes. */
  readonly vault: VaultClient;
  /** The machine of a node, to switch it off and on. */
  machine(id: string): { kill(): unknown; restart(): unknown };
}

export async function startServers(name: string): Promise<Servers> {
  return name === 'fake' ? startFake() : await startReal(name);
}

function startFake(): Servers {
  const device = { type: 'file', path: 'file', options: { file_path: 'discard' } };
  const cluster = createFakeCluster({ nodes: 3, flavor: 'openbao-2.7', audit: [device] });
  // The fake's clock runs faster, so that nobody waits for an election.
  const fastForward = setInterval(() => cluster.clock.advance(500), 20);
  const addresses = cluster.nodes.map(node => node.url);
  const vault = new VaultClient({ address: addresses[0]!, nodes: addresses, transport: cluster.transport });
  return {
    what: 'the fake of OpenBao 2.7',
    nodes: cluster.nodes.map(({ id, url }) => ({ id, vault: vault.withNodes([url]) })),
    vault,
    machine: id => ({ kill: () => cluster.kill(id), restart: () => cluster.restart(id) }),
    [Symbol.asyncDispose]: async () => clearInterval(fastForward),
  };
}

async function startReal(name: string): Promise<Servers> {
  const flavor = flavorIdOf({ openbao: 'openbao-2.7.2', vault: 'vault-2.0.1' }[name] ?? name);
  const cluster = await startCluster({ flavor, nodes: 3, audit: true });
  const addresses = cluster.nodes.map(node => node.address);
  const vault = new VaultClient({ address: addresses[0]!, nodes: addresses });
  return {
    what: flavor,
    nodes: cluster.nodes.map(({ id, address }) => ({ id, vault: vault.withNodes([address]) })),
    vault,
    machine: cluster.node,
    [Symbol.asyncDispose]: cluster.stop,
  };
}
