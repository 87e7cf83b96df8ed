import { type OnStall, TransportAbandoned } from '../transport.ts';
import type { ActiveNodeCache } from './active-node-cache.ts';
import type { NodeStates } from './node-states.ts';

/**
 * Returns the listener for an attempt whose response is overdue. A frozen node accepts requests and never
 * responds, so only a probe tells it from a slow request.
 *
 * The attempt is abandoned if its node responds to nothing, not even a probe, while another node reports
 * itself as active. So a leader that is merely overloaded keeps its requests.
 *
 * @param mayAbandon - Returns whether the request would be retried.
 */
export function watchStall(
  origin: string,
  nodes: NodeStates,
  cache: ActiveNodeCache,
  mayAbandon: () => boolean,
): OnStall {
  let responses = nodes.responses(origin);
  let lastSearch = cache.lastQueryOfAll;
  let wasProbed = false;
  const isAlive = (): boolean => nodes.responses(origin) !== responses;
  return abandon => {
    if (isAlive()) {
      responses = nodes.responses(origin);
      wasProbed = false;
      return;
    }
    nodes.markSuspect(origin);
    // All stalled requests share one search per interval.
    const shared = cache.lastQueryOfAll;
    lastSearch = shared === undefined || shared === lastSearch ? cache.queryAll() : shared;
    const hadTimeToRespond = wasProbed;
    wasProbed = true;
    if (!hadTimeToRespond) return;
    void lastSearch.done.then(active => {
      if (active.is === 'found' && active.origin !== origin && !isAlive() && mayAbandon())
        abandon(new TransportAbandoned(`no response, while ${active.origin} is active`));
    });
  };
}
