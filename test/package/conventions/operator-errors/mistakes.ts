import { Network, type Site } from './network.ts';

/** What an operator passes to procedures. */
export type Inputs = Omit<Site, 'fake' | 'clusterId'>;

export interface Scene {
  readonly network: Network;
  readonly own: Site;
  readonly other: Site;
}

interface Mistake {
  /** Says whether the mistake applies to a procedure that reads these inputs. */
  applies(read: ReadonlySet<keyof Inputs>): boolean;
  make(scene: Scene): Promise<Partial<Inputs>>;
}

function wrong<Name extends keyof Inputs>(
  name: Name,
  value: (scene: Scene) => Inputs[Name] | Promise<Inputs[Name]>,
): Mistake {
  return { applies: read => read.has(name), make: async scene => ({ [name]: await value(scene) }) };
}

/** Puts another address in the place of node3's. */
function wrongNode(address: (scene: Scene) => string | Promise<string>): Mistake {
  return wrong('addresses', async scene => [
    scene.own.addresses[0],
    scene.own.addresses[1],
    await address(scene),
  ]);
}

const alias = ({ network, own }: Scene, id: string): string =>
  network.route('http://127.0.0.1:7200', own.fake, id);

/** A clone has the ID, keys and raft index of node3, but no leader sends it entries. */
async function clone({ network }: Scene): Promise<string> {
  const { fake } = await new Network(network.usesBootstrap, network.seal).addSite('own', 8200);
  fake.partition(['node3']);
  return network.route('http://127.0.0.1:7300', fake, 'node3');
}

export const mistakes: Readonly<Record<string, Mistake>> = {
  /** A procedure that gets nothing but a client cannot know that another cluster was meant. */
  otherAddressAndToken: {
    applies: read =>
      read.has('addresses') &&
      (['shares', 'keyStore', 'backups', 'snapshot'] as const).some(name => read.has(name)),
    make: async ({ other: { addresses, token } }) => ({ addresses, token }),
  },
  otherKeyStore: wrong('keyStore', ({ other }) => other.keyStore),
  otherKeyStoreForNewKeys: wrong('emptyStore', ({ other }) => other.keyStore),
  otherShares: wrong('shares', ({ other }) => other.shares),
  otherSnapshot: wrong('snapshot', ({ other }) => other.snapshot),
  otherBackups: wrong('backups', ({ other }) => other.backups),
  foreignLeader: wrongNode(({ other }) => other.addresses[0]),
  foreignStandby: wrongNode(({ other }) => other.addresses[2]),
  leaderTwice: wrongNode(scene => alias(scene, 'node1')),
  standbyTwice: wrongNode(scene => alias(scene, 'node2')),
  clone: wrongNode(clone),
  spareIsForeign: wrong('spare', ({ other }) => ({ id: 'node4', address: other.addresses[0] })),
  spareIsMember: wrong('spare', scene => ({ id: 'node4', address: alias(scene, 'node3') })),
  spareIsClone: wrong('spare', async scene => ({ id: 'node3', address: await clone(scene) })),
};
