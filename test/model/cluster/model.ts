import type { BackupStorage, BackupStorageKind } from './backup-storage.ts';
import type { Product } from './product.ts';
import type { Release, SealType, Site } from './site.ts';

export interface Scheme {
  readonly shares: number;
  readonly threshold: number;
}

/** The key shares of one init or rekey. */
export interface ShareSet {
  /** The path of its key file, or of its folder of envelopes. */
  readonly path: string;
  readonly scheme: Scheme;
  readonly shares: readonly string[];
  /** The key generations that reports have named for it. */
  readonly generations: Set<string>;
  destroyed: boolean;
}

interface Login {
  readonly role_id: string;
  readonly secret_id: string;
  /** When it expires, if a report announced that. */
  endsMs?: number;
}

/** The operator's record of the keys and data at the time of a backup. */
export interface Backup {
  readonly name: string;
  readonly takenMs: number;
  readonly generation: string | undefined;
  readonly set: ShareSet;
  readonly seal: SealType;
  readonly admin: Login | undefined;
  readonly secret: string;
  readonly team: number;
  readonly namespaceShare: string | undefined;
  readonly version: string | undefined;
  /** The term of the keyring. */
  readonly term: number;
  /** `Model.lineage` with this backup at its end. */
  readonly lineage: readonly string[];
}

/** The settings that are fixed for an entire history. */
export interface Birth {
  readonly seed: number;
  readonly seal: SealType;
  readonly custody: 'key file' | 'envelopes';
  readonly adminExpires: boolean;
  readonly shelf: BackupStorageKind;
  /** Whether scripts are killed where a step says so. */
  readonly killsScripts: boolean;
  /** When the sixth invariant is checked on a site that cannot undo a check. */
  readonly restartCheck: 'after each procedure' | 'at the end';
}

/** A cluster before its keys exist. */
export interface Beginning {
  readonly site: Site;
  readonly product: Product;
  readonly birth: Birth;
  readonly folder: string;
  readonly shelf: BackupStorage;
  /** The advice of all reports and the messages of all errors during this step. */
  messages: string[];
  /** Counts a situation, so that a test can check that its histories cover it. */
  met(situation: string): void;
  members: readonly string[];
  /** The member that the operator has stopped. */
  stopped: string | undefined;
  seal: SealType;
  readonly logins: Record<string, Login | undefined>;
  token: string | undefined;
}

/**
 * The operator's view of the cluster. Only their own actions, reports and errors change it, never the servers'
 * internal state.
 */
export interface Model extends Beginning {
  valid: ShareSet;
  /** All but `valid` were reported as obsolete. */
  readonly sets: ShareSet[];
  /** Sets that the stopped member needs once more, according to a report. */
  neededByStopped: readonly ShareSet[];
  /** Whether the stopped member needs a second restart, according to a report. */
  stoppedNeedsRestart: boolean;
  readonly store: Parameters<Product['takeBackup']>[1];
  backups: readonly Backup[];
  /** The backups that the present data descends from. Restoring one of them goes backwards, and any other forwards. */
  lineage: readonly string[];
  wasRestored: boolean;
  /** The release that the members run. */
  release: Release;
  /** The value of `secret/app`. */
  secret: string;
  /** The one team whose engine an ordinary token may read. */
  team: number;
  /** How many teams there have ever been. */
  teams: number;
  /** The key share of the namespace with its own seal, if the cluster has one. */
  namespaceShare: string | undefined;
  /** An administrator's token that is in every backup, and so outlives a restore until it expires. */
  lastingToken: string | undefined;
  stepsLeft: number;
}

export function wasReported({ messages }: Beginning, words: RegExp): boolean {
  return messages.some(line => words.test(line));
}

export function running({ members, stopped }: Beginning): readonly string[] {
  return members.filter(id => id !== stopped);
}

export function voidSets({ sets, valid }: Model): readonly ShareSet[] {
  return sets.filter(set => set !== valid);
}

export function invariant(number: 1 | 2 | 3 | 4 | 5 | 6, holds: boolean, otherwise: string): asserts holds {
  if (!holds) throw new Error(`invariant ${number}: ${otherwise}`);
}
