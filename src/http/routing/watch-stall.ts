import { type OnStall, TransportAbandoned } from '../transport.ts';
import type { ActiveNodeCache } from './active-node-cache.ts';
import type { NodeStates } from './node-states.ts';

/**
 * Returns the listener for an attempt whose response is overdue. A frozen node accepts requests and never
 * responds, so only probes tell it from a slow request.
 *
 * The attempt is abandoned if its node responds to nothing, not even a probe, while another node reports
 * itself as active. It is also abandoned if it may be what keeps a standby from taking over.
 *
 * @param mayAbandon - Returns whether the request may be left behind, and would be retried.
 */
export function watchStall(
  origin: string,
  nodes: NodeStates,
  cache: ActiveNodeCache,
  mayAbandon: () => boolean,
): OnStall {
  let responses = nodes.responses(origin);
  let lastSearch = cache.lastQueryOfAll;
  let stalls = 0;
  /** The number of intervals in a row in which the node has sent nothing. */
  let silentFor = 0;
  return abandon => {
    stalls++;
    silentFor = nodes.responses(origin) === responses ? silentFor + 1 : 0;
    responses = nodes.responses(origin);
    if (silentFor > 0) nodes.markSuspect(origin);
    else if (stalls === 1) return;
    // All stalled requests share one search per interval.
    const shared = cache.lastQueryOfAll;
    lastSearch = shared === undefined || shared === lastSearch ? cache.queryAll() : shared;
    void lastSearch.done.then(active => {
      // The node has had one interval to respond to the previous search.
      const isSilent = silentFor > 1 && nodes.responses(origin) === responses;
      const hasSuccessor = isSilent && active.is === 'found' && active.origin !== origin;
      // If only this node is silent, it is the leader. That may just be overloaded, and the attempt blocks no standby.
      const mayBlock =
        active.is === 'frozen' ? active.silent.some(one => one !== origin) : active.is === 'silent';
      if (!(hasSuccessor || mayBlock) || !mayAbandon()) return;
      const evidence = hasSuccessor ? `${active.origin} is active` : 'no node reports itself as active';
      abandon(new TransportAbandoned(`no response, while ${evidence}`));
    });
  };
}
