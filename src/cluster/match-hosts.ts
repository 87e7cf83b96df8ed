/** The rule by which a host name identifies a raft member. */
import { hostOf } from './host-and-port.ts';

interface Addressed {
  readonly address: string;
}

/** Returns whether an address is on this host. Either name may omit its domain, or the end of it. */
export function isOnHost(address: string, host: string): boolean {
  const [one, other] = [hostOf(address), host.toLowerCase()];
  if (!/^[a-z]/.test(one)) return one === other;
  return `${one}.`.startsWith(`${other}.`) || other.startsWith(`${one}.`);
}

/** Returns the items on this host. If some have exactly its name, only those count. */
export function allOnHost<Item extends Addressed>(items: readonly Item[], host: string): Item[] {
  const exact = items.filter(({ address }) => hostOf(address) === host.toLowerCase());
  return exact.length > 0 ? exact : items.filter(({ address }) => isOnHost(address, host));
}

/** Returns the only member on the host of `node`, unless another of `nodes` could be that member too. */
export function memberOnHost<Member extends Addressed>(
  node: Addressed,
  nodes: readonly Addressed[],
  members: readonly Member[],
): Member | undefined {
  const [member, second] = allOnHost(members, hostOf(node.address));
  if (member === undefined || second !== undefined) return undefined;
  return allOnHost(nodes, hostOf(member.address)).every(({ address }) => address === node.address)
    ? member
    : undefined;
}
