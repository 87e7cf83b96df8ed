import { inject } from 'vitest';
import type { VaultClient, VaultClientOptions } from '../../src/client.ts';
import type { Clock } from '../../src/core/clock.ts';
import type { Transport } from '../../src/http/transport.ts';
import type { Fake } from '../../src/testing/index.ts';
import { fakeFlavorOf, type Target, type TargetId, targets } from './target-ids.ts';

/** One node of the system under test. */
export interface SubjectNode {
  readonly id: string;
  readonly address: string;
  /** Where it listens for the other nodes; `host:port`. */
  readonly clusterAddress: string;
  /** Kills the node at once, like a power cut. */
  kill(): Promise<void>;
  /** Restarts the node on the same data. It starts sealed. */
  start(): Promise<void>;
  /** Freezes the node: connections stay open, and it does not respond. */
  pause(): Promise<void>;
  resume(): void;
  /** Fills the disk of an idle node, and returns a function that frees it. A real server needs `prlimit`. */
  fillDisk(): () => void;
  /** Kills the node, deletes its data and starts it uninitialized. */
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

/** The system under test: nodes that were started together, uninitialized. */
export interface Subject {
  readonly nodes: readonly SubjectNode[];
  /** The fake, if the target is one. Tests use it to simulate external systems, such as a database. */
  readonly fake?: Fake;
  /** A client of all nodes, without a token. */
  readonly vault: VaultClient;
  /** Creates a client whose traffic and events are checked for leaked secrets. */
  connect(options?: Partial<VaultClientOptions>): VaultClient;
  /** The transport that `connect` uses, for tests that wrap it to inject failures. */
  readonly transport: Transport;
  /** A load balancer in front of the nodes, and how to reach it. */
  balancer(): Promise<{ readonly address: string; readonly transport: Transport }>;
  /** The clock for procedures that wait. On a fake, waiting advances virtual time. */
  readonly clock: Clock;
  /** Reaches the nodes as the platform's `fetch` does. */
  readonly fetch: typeof globalThis.fetch;
  /** The content of the node's own audit log file `audit.log`. */
  auditLog(node?: SubjectNode): string;
  /** Advances the clock of a fake, or sleeps if the target is a real server. */
  passTime(ms: number): Promise<void>;
  /** Polls until the result is neither `undefined` nor `false`, and lets time pass between polls. */
  eventually<T>(
    what: string,
    probe: () => Promise<T | undefined | false>,
    options?: { timeoutMs?: number; everyMs?: number },
  ): Promise<T>;
  /** Returns the tail of the servers' logs, with secrets redacted. */
  logs(): string;
  stop(): Promise<void>;
}

/** The target of this run. */
export function target(): Target {
  return targets[inject('target')];
}

/** Starts nodes of the target. They are uninitialized and not joined. */
export async function start(options: StartOptions = {}): Promise<Subject> {
  const { flavor } = target();
  // The imports are dynamic, so that a run on real servers does not load the hundreds of files of the fake.
  const subject =
    flavor === undefined
      ? (await import('./fake-target.ts')).startFakes(fakeFlavorOf(target()), options)
      : await (await import('./server-target.ts')).startServers(flavor, options);
  started.add(subject);
  return subject;
}

/** The subjects that are still running. */
export const started: Set<Subject> = new Set();

declare module 'vitest' {
  interface ProvidedContext {
    target: TargetId;
  }
}
