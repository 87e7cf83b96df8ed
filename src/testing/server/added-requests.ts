import { type Random, seededRandom } from '../controls/seeded-random.ts';
import type { Core } from '../endpoint/core.ts';
import type { WireRequest } from '../wire/message.ts';

const checkMarker = /^vault-lifecycle\/check\/(?:(.+)\/)?/;

const streams = new WeakMap<object, Random>();

/** Returns a separate random stream for a check that the client adds by itself, so that it does not shift the seeded IDs. */
export function addedRequestRandom(
  core: Core,
  path: string,
  headers: WireRequest['headers'],
): Random | undefined {
  const marker = checkMarker.exec(headers['x-requested-with'] ?? '');
  const isCheck = marker !== null && !isInReleasedSequence(core, path, marker[1]);
  if (!isCheck && path !== 'sys/storage/raft/bootstrap/answer') return undefined;
  return streamOf(core, path);
}

/** Returns the stream for the nonces and shares of a rekey, which is a separate one for a rehearsal that the client adds. */
export function rekeyRandom({ world }: RekeyingNode, headers: WireRequest['headers']): Random {
  return checkMarker.test(headers['x-requested-with'] ?? '') ? streamOf(world, 'rehearsal') : world.random;
}

interface RekeyingNode {
  readonly world: { readonly random: Random };
}

function streamOf(owner: object, seed: string): Random {
  const random = streams.get(owner) ?? seededRandom(seed);
  streams.set(owner, random);
  return random;
}

/** These checks drew from the seeded sequence when they were released, so the IDs after them depend on it. */
function isInReleasedSequence(core: Core, path: string, name: string | undefined): boolean {
  if (path === 'sys/step-down') return name !== 'upgradeCluster';
  if (name === 'standby-reads') return true;
  return name === 'restore-members' && core.facts.openbao;
}
