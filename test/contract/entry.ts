import { inject } from 'vitest';
import type { VaultClientOptions } from '../../src/client.ts';
import type { Subject } from './target.ts';
import type { Entry } from './target-ids.ts';

/** How the clients of this run reach a cluster of several nodes. */
export function entry(): Entry {
  return inject('entry');
}

/** The options of a client that reaches the cluster that way. `standby` is the address of a node that is not active. */
export async function entryOptions(subject: Subject, standby: string): Promise<Partial<VaultClientOptions>> {
  const addresses = subject.nodes.map(node => node.address);
  switch (entry()) {
    case 'leader':
      return {};
    case 'standby':
      return { address: standby, nodes: addresses.filter(address => address !== standby) };
    case 'balancer':
      return { ...(await subject.balancer()), nodes: [] };
  }
}

/** The titles of tests that depend on the local state of one node, and the reason for each. */
const singleNodeTests: Readonly<Record<string, string>> = {
  'is locked out after five failed logins, even with the correct secret ID':
    'each node counts failed logins by itself',
  'is detected with one version lookup per client and mount, and none for a successful read':
    'it counts requests, and finding the active node takes some',
  'can have a custom ID, which no error message contains': 'it sends a seal request to one node',
};

/** Returns why a test is skipped when its requests can reach several nodes. */
export function needsOneNode(test: string): string | undefined {
  return entry() === 'leader' ? undefined : singleNodeTests[test];
}

declare module 'vitest' {
  interface ProvidedContext {
    entry: Entry;
  }
}
