import { plainRequest, type ServerNode } from '../../servers/index.ts';

/** A period in which no node responded with 200, as observed without the client under test. */
export interface Outage {
  /** When the last request that still worked was sent. */
  readonly fromMs: number;
  /** When the first request that worked again was sent; `Infinity` while there is none. */
  readonly untilMs: number;
  /** When the response to that request arrived. */
  readonly seenMs: number;
}

export interface Monitor {
  /** All outages so far, oldest first. */
  readonly outages: readonly Outage[];
  /** True while no node responds with 200. */
  readonly isDown: boolean;
  stop(): Promise<void>;
}

const timeoutMs = 500;
const pauseMs = 100;

/** Polls a path on each node with plain HTTP, and records the periods in which none responds with 200. */
export function startMonitor(
  nodes: readonly ServerNode[],
  path: string,
  token: string | undefined,
  onOutageEnd: (outage: Outage) => void,
): Monitor {
  const outages: Outage[] = [];
  const works = new Map(nodes.map(node => [node, true]));
  let lastGoodMs = performance.now();
  let isDown = false;
  let running = true;

  const noteGood = (node: ServerNode, sentMs: number): void => {
    works.set(node, true);
    const begun = outages.at(-1);
    // The response to a request from before the outage does not show that the outage is over.
    if (isDown && begun !== undefined && sentMs > begun.fromMs) {
      const outage = { fromMs: begun.fromMs, untilMs: sentMs, seenMs: performance.now() };
      outages[outages.length - 1] = outage;
      isDown = false;
      onOutageEnd(outage);
    }
    lastGoodMs = Math.max(lastGoodMs, sentMs);
  };
  const noteBad = (node: ServerNode): void => {
    works.set(node, false);
    if (isDown || [...works.values()].includes(true)) return;
    isDown = true;
    const forever = Number.POSITIVE_INFINITY;
    outages.push({ fromMs: lastGoodMs, untilMs: forever, seenMs: forever });
  };
  const loops = nodes.map(async node => {
    while (running) {
      const sentMs = performance.now();
      const response = await plainRequest(node, 'GET', path, {
        ...(token !== undefined && { token }),
        timeoutMs,
      }).catch(() => undefined);
      // A standby may respond with a redirect. Another loop polls its target.
      if (response?.status === 200) noteGood(node, sentMs);
      else noteBad(node);
      await new Promise(resolve => setTimeout(resolve, pauseMs));
    }
  });
  return {
    outages,
    get isDown() {
      return isDown;
    },
    async stop() {
      running = false;
      await Promise.all(loops);
    },
  };
}
