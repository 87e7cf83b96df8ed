/** What the operators know while operations are half done: only what they did, and what reports and errors said. */
import type { Model, ShareSet } from '../model.ts';
import type { SealType } from '../site.ts';

/** The `seal` blocks in a node's configuration file. */
export interface Seals {
  readonly seal: SealType;
  readonly previous?: SealType | undefined;
}

export interface Backup {
  readonly name: string;
  readonly sets: readonly ShareSet[];
  readonly seal: SealType;
  readonly writes: readonly string[];
}

/** Finishes an operation, by a rerun or as the vendor's procedure does. */
export type Finish = (isByHand: boolean) => Promise<void>;

export interface Ledger {
  readonly model: Model;
  readonly configs: Map<string, Seals>;
  /** The shares that the last report calls valid. After a killed script, there may be several sets. */
  valid: readonly ShareSet[];
  readonly backups: Backup[];
  /** The acknowledged writes that the cluster must have, and those that a restore has announced as lost. */
  writes: readonly string[];
  undone: readonly string[];
  /** The members that a restore's report says to replace. */
  readonly toReplace: Set<string>;
  /** The operations that were left half done, oldest first. */
  readonly unfinished: { readonly name: string; readonly finish: Finish }[];
}

export function configOf({ configs, model }: Ledger, id: string): Seals {
  return configs.get(id) ?? { seal: model.seal };
}

/** The shares that an operator passes to a procedure. */
export function sharesOf({ valid }: Ledger): readonly string[] {
  return (valid[0] as ShareSet).shares;
}

export const otherSeal = (seal: SealType): SealType => (seal === 'shamir' ? 'transit' : 'shamir');
