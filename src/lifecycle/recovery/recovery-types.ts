import type { ReadFolderOptions } from '../../secrets/folders/read-folder.ts';
import type { VersionChoice } from '../opening/snapshot-types.ts';

export type RunOptions = Omit<ReadFolderOptions, 'onError'>;

export interface RecoverSecretsOptions extends RunOptions, VersionChoice {
  /** The KV engine in the snapshot. */
  readonly mount: string;
  /** One secret, or a folder with a slash at its end; `''` for the whole engine. */
  readonly path: string;
  /** Where to write. What you leave out stays as in the snapshot. Required for another cluster or namespace. */
  readonly to?: { readonly mount?: string | undefined; readonly path?: string | undefined } | undefined;
  /** Replaces other data and metadata. KV 2 keeps the data as an older version, within `max_versions`; KV 1 does not. */
  readonly overwrite?: boolean | undefined;
  /** Returns the report, and changes nothing. */
  readonly planOnly?: boolean | undefined;
}

export interface RecoveredSecret {
  /** In the snapshot, from the top of its engine. */
  readonly path: string;
  /** At the target. */
  readonly to: string;
  /** What the target had. `deleted`: its newest version is deleted or destroyed. */
  readonly found: 'missing' | 'deleted' | 'different' | 'same';
  /** The settings that the target had otherwise, such as `custom_metadata`. */
  readonly otherMetadata: readonly string[];
  /** `keep`: the target differs, and stays so without `overwrite`. */
  readonly action: 'write' | 'keep' | 'none';
}

/** What a recovery did, or with `planOnly` would do. It has no values. */
export interface RecoverSecretsReport {
  readonly planOnly: boolean;
  /** The engine at the target, and whether the recovery has to enable it. */
  readonly mount: { readonly path: string; readonly missing: boolean };
  /** Sorted by path. */
  readonly secrets: readonly RecoveredSecret[];
  /** Secrets of the folder that had no data in the snapshot: deleted, destroyed or never written. */
  readonly skipped: readonly string[];
  readonly nextSteps: readonly string[];
}
