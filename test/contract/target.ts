import { inject } from 'vitest';
import type { VaultClient, VaultClientOptions } from '../../src/client.ts';
import type { Clock } from '../../src/core/clock.ts';
import type { Transport } from '../../src/http/transport.ts';
import type { Fake, FakeFlavor } from '../../src/testing/index.ts';
import { fakeFlavorOf, type Target, type TargetId, targets } from './target-ids.ts';

/** One node of whatever is tested. */
export interface SubjectNode {
  readonly id: string;
  readonly address: string;
  /** Where it listens for the other nodes; `host:port`. */
  readonly clusterAddress: string;
  /** Ends it at once, like a power cut. */
  kill(): Promise<void>;
  /** Starts it again on the same data: sealed. */
  start(): Promise<void>;
  /** Freezes it: connections stay open and nothing answers. */
  pause(): Promise<void>;
  resume(): void;
  /** Ends it, removes its data and starts it as a node that never was. */
  wipe(): Promise<void>;
}

export interface StartOptions {
  readonly nodes?: number;
  /** `inmem` is quick, has no raft and no standbys. Default `raft`. */
  readonly storage?: 'raft' | 'inmem';
  /** A file audit device declared in the configuration of an OpenBao server. */
  readonly audit?: boolean;
  /** OpenBao: lets the API create audit devices. */
  readonly allowApiAudit?: boolean;
  /** OpenBao: standbys forward reads. */
  readonly disableStandbyReads?: boolean;
  /** Set it in tests that restore a snapshot, so that a real Vault does not deadlock. */
  readonly timing?: 'restore';
  /** More HCL for a real server. */
  readonly extra?: string;
}

/** What a test speaks to: nodes that were started together, uninitialized. */
export interface Subject {
  readonly nodes: readonly SubjectNode[];
  /** The fake, if it is one: for setting up what surrounds a real server, such as its database. */
  readonly fake?: Fake<FakeFlavor>;
  /** A client of all nodes, without a token. */
  readonly vault: VaultClient;
  /** A client of its own; what it sends and says is watched for secrets. */
  connect(options?: Partial<VaultClientOptions>): VaultClient;
  /** What `connect` sends through, for tests that break it on the way. */
  readonly transport: Transport;
  /** A load balancer in front of the nodes, and how to reach it. */
  balancer(): Promise<{ readonly address: string; readonly transport: Transport }>;
  /** For procedures that wait: whoever waits by it moves the fake's time instead. */
  readonly clock: Clock;
  /** Reaches the nodes as the platform's `fetch` does. */
  readonly fetch: typeof globalThis.fetch;
  /** The content of the node's own audit log file `audit.log`. */
  auditLog(node?: SubjectNode): string;
  /** Lets time pass: the fake's clock is moved, a server is waited for. */
  passTime(ms: number): Promise<void>;
  /** Asks until the answer is neither `undefined` nor `false`, letting time pass in between. */
  eventually<T>(
    what: string,
    probe: () => Promise<T | undefined | false>,
    options?: { timeoutMs?: number; everyMs?: number },
  ): Promise<T>;
  /** Shows the end of the servers' logs, secrets taken out. */
  logs(): string;
  stop(): Promise<void>;
}

/** The target of this run. */
export function target(): Target {
  return targets[inject('target')];
}

/** Starts nodes of the target. They are uninitialized and know nothing of each other. */
export async function start(options: StartOptions = {}): Promise<Subject> {
  const { flavor } = target();
  // The fake has hundreds of files, which a run on real servers does without.
  const subject =
    flavor === undefined
      ? (await import('./fake-target.ts')).startFakes(fakeFlavorOf(target()), options)
      : await (await import('./server-target.ts')).startServers(flavor, options);
  started.add(subject);
  return subject;
}

/** What was started and not stopped. */
export const started: Set<Subject> = new Set();

declare module 'vitest' {
  interface ProvidedContext {
    target: TargetId;
  }
}
