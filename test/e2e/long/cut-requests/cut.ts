import { setTimeout as sleep } from 'node:timers/promises';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import type { ServerNode } from '../../../servers/index.ts';
import type { FaultyNetwork } from '../faulty-network.ts';
import type { WriteCounter } from './write-counter.ts';

export type Fault = 'stall' | 'kill' | 'lost response';

export interface CutPlan {
  /** Matches the method and the path, as in `PUT /v1/sys/init`. */
  readonly request: RegExp;
  /** Which of the matching requests is cut, counting from 1. Default: the first. */
  readonly nth?: number | undefined;
  readonly fault: Fault;
  /**
   * The stall or the kill begins when this many of the leader's storage writes have reached a follower, which is enough
   * to commit them. By default, a stall begins just before the request, and a kill follows the first write.
   */
  readonly afterWrites?: number | undefined;
  /** Returns whether a write of this node counts now. A kill then ends that node. Default: it led before the request. */
  readonly counts?: ((node: ServerNode) => boolean) | undefined;
  /** Takes the place of `afterWrites` for writes that no follower gets. It is polled every millisecond. */
  readonly when?: (() => boolean) | undefined;
  /** Default: 4,000, which costs the leader its lease. */
  readonly stallMs?: number | undefined;
  /** Called at the moment of the cut, for example to abort the procedure. */
  readonly onCut?: (() => void) | undefined;
}

export interface Cut {
  /** Cuts the planned request, and passes all others on. Several clients can share it. */
  readonly transport: Transport;
  /** True once the fault has begun. */
  readonly happened: boolean;
  /** What became of the request: its status, or the code of the transport's error. */
  readonly outcome: string | undefined;
  readonly killed: ServerNode | undefined;
  /** Resolves when the network works again, or the killed process has exited. Rejects if nothing was cut. */
  over(): Promise<void>;
}

interface CutTarget {
  readonly transport: Transport;
  readonly network: FaultyNetwork;
  readonly writes: WriteCounter;
  readonly nodes: readonly ServerNode[];
  /** Returns the leader, or else the node that the request goes to. */
  leaderFor(request: TransportRequest): Promise<ServerNode>;
}

/** Prepares the cut of one request. A killed node stays down. */
export function planCut(plan: CutPlan, { transport, network, writes, nodes, leaderFor }: CutTarget): Cut {
  const { fault, nth = 1, stallMs = 4000, afterWrites = fault === 'kill' ? 1 : 0 } = plan;
  let matches = 0;
  let fallen: Promise<void> | undefined;
  let outcome: string | undefined;
  let killed: ServerNode | undefined;
  let disarm: (() => void) | undefined;

  function begin(leader: ServerNode | undefined): void {
    disarm?.();
    if (fault === 'stall') {
      network.delayMs = () => Number.POSITIVE_INFINITY;
      fallen = sleep(stallMs).then(() => network.heal());
    } else if (fault === 'kill') {
      killed = leader;
      fallen = leader?.kill();
    } else fallen = Promise.resolve();
    plan.onCut?.();
  }

  function arm(leader: ServerNode): void {
    const { when, counts = node => node === leader } = plan;
    const nodeOf = (id: string): ServerNode => nodes.find(node => node.id === id) as ServerNode;
    if (when !== undefined) {
      const timer = setInterval(() => when() && begin(leader), 1).unref();
      disarm = () => clearInterval(timer);
    } else if (afterWrites === 0) begin(leader);
    else
      disarm = writes.after(
        afterWrites,
        id => counts(nodeOf(id)),
        from => begin(nodeOf(from)),
      );
  }

  return {
    async transport(request) {
      if (!plan.request.test(`${request.method} ${request.path}`) || ++matches !== nth)
        return await transport(request);
      if (fault !== 'lost response') arm(await leaderFor(request));
      const response = await transport(request).catch((error: Error & { code?: string }) => {
        outcome = error.code ?? error.name;
        throw error;
      });
      outcome = String(response.status);
      if (fault !== 'lost response') return response;
      await response.text();
      begin(undefined);
      throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
    },
    get happened() {
      return fallen !== undefined;
    },
    get outcome() {
      return outcome;
    },
    get killed() {
      return killed;
    },
    async over() {
      disarm?.();
      if (fallen === undefined)
        throw new Error(`nothing was cut: ${matches} requests matched ${plan.request}, outcome ${outcome}`);
      await fallen;
    },
  };
}
