import { plainRequest, type ServerNode } from '../../servers/index.ts';

/** A time in which no node answered as wanted, as seen from outside of the client under test. */
export interface Outage {
  /** When the last request that still worked was sent. */
  readonly fromMs: number;
  /** When the first request that worked again was sent; `Infinity` while there is none. */
  readonly untilMs: number;
  /** When that one's answer came. */
  readonly seenMs: number;
}

export interface Witness {
  /** All that have begun, the oldest first. */
  readonly outages: readonly Outage[];
  /** True while no node answers. */
  readonly dark: boolean;
  stop(): Promise<void>;
}

const timeoutMs = 500;
const pauseMs = 100;

/** Asks each node the same with bare HTTP, over and over; 200 is what is wanted. */
export function startWitness(
  nodes: readonly ServerNode[],
  path: string,
  token: string | undefined,
  onOutageEnd: (outage: Outage) => void,
): Witness {
  const outages: Outage[] = [];
  const works = new Map(nodes.map(node => [node, true]));
  let lastGoodMs = performance.now();
  let dark = false;
  let running = true;

  const noteGood = (node: ServerNode, sentMs: number): void => {
    works.set(node, true);
    const begun = outages.at(-1);
    // An answer to what was sent before the outage says nothing of now.
    if (dark && begun !== undefined && sentMs > begun.fromMs) {
      const outage = { fromMs: begun.fromMs, untilMs: sentMs, seenMs: performance.now() };
      outages[outages.length - 1] = outage;
      dark = false;
      onOutageEnd(outage);
    }
    lastGoodMs = Math.max(lastGoodMs, sentMs);
  };
  const noteBad = (node: ServerNode): void => {
    works.set(node, false);
    if (dark || [...works.values()].includes(true)) return;
    dark = true;
    const forever = Number.POSITIVE_INFINITY;
    outages.push({ fromMs: lastGoodMs, untilMs: forever, seenMs: forever });
  };
  const loops = nodes.map(async node => {
    while (running) {
      const sentMs = performance.now();
      const answer = await plainRequest(node, 'GET', path, {
        ...(token !== undefined && { token }),
        timeoutMs,
      }).catch(() => undefined);
      // A standby may answer with a redirect; where that leads, another loop looks.
      if (answer?.status === 200) noteGood(node, sentMs);
      else noteBad(node);
      await new Promise(resolve => setTimeout(resolve, pauseMs));
    }
  });
  return {
    outages,
    get dark() {
      return dark;
    },
    async stop() {
      running = false;
      await Promise.all(loops);
    },
  };
}
