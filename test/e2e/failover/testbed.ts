import type { VaultClientOptions } from '../../../src/client.ts';
import type { Clock } from '../../../src/core/clock.ts';
import type { Transport } from '../../../src/http/transport.ts';

export type Product = 'openbao' | 'vault';

interface PlainResponse {
  readonly status: number;
  readonly text: string;
}

export interface TestbedNode {
  readonly id: string;
  /** The node's `api_addr`, which is the target of redirects. */
  readonly address: string;
  /** A second address of the node, which no server advertises. */
  readonly otherName: string;
  /** Sends one request with the root token, without the client under test. */
  request(method: string, path: string, body?: object, timeoutMs?: number): Promise<PlainResponse>;
  /** Sends SIGTERM, and waits until the process has exited. */
  stop(): Promise<void>;
  kill(): Promise<void>;
  /** Kills the process. Until it is started again, attempts to connect to its addresses hang. */
  dropPackets(): Promise<void>;
  /** Starts the process unless it is running. It comes back sealed. */
  start(): Promise<void>;
  pause(): void;
  resume(): void;
}

/** The connections over which standbys forward requests. Raft does not use them. */
export interface ForwardingLinks {
  /** Lets requests reach the leader, but drops its responses. */
  dropResponses(): void;
  /** Closes the connections. Those that the standbys open next work again. */
  cut(): void;
}

/** Three unsealed nodes and two load balancers. It is all that differs between the fake and real servers. */
export interface Testbed extends AsyncDisposable {
  readonly product: Product;
  readonly clock: Clock;
  /** If true, time is virtual, so that load on the machine cannot change a duration. */
  readonly hasExactTime: boolean;
  readonly nodes: readonly TestbedNode[];
  readonly balancers: { readonly allNodes: string; readonly activeNode: string };
  readonly unsealKey: string;
  readonly rootToken: string;
  /** The port of a database for the database engine. */
  readonly databasePort: number;
  readonly links: ForwardingLinks | undefined;
  /** What a client needs besides a transport. Retries and timeouts keep their defaults. */
  readonly clientOptions: Pick<VaultClientOptions, 'clock' | 'random'>;
  /** Creates a transport with connection pools of its own, which reports each connection attempt. */
  createTransport(onConnection: () => void): Transport;
  /** Keeps the callers from running timers and reading responses. The servers keep running. */
  blockEventLoop(ms: number): void;
  /** Lets time pass until `work` has finished. */
  run<Result>(work: () => Promise<Result>): Promise<Result>;
}
