import type { KeyMark } from '../../seal/marks/key-mark.ts';
import type { AnyKvSecret } from '../../secrets/kv/any-kv.ts';
import type { Kv2Metadata, SecretData } from '../../secrets/routes.ts';

export interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface VersionChoice {
  /** KV 2: the version to read. Default: the newest. */
  readonly version?: number | undefined;
  /** KV 2: also reads a version that was deleted, but not destroyed, when the snapshot was taken. */
  readonly includeDeleted?: boolean | undefined;
}

/** A KV engine of either version, as it was when the snapshot was taken. */
export interface SnapshotSecrets {
  /** Returns a secret. Throws `NOT_FOUND` if there was no such secret or version, or if it was deleted. */
  get<Data extends object = SecretData>(
    path: string,
    options?: ReadOptions & VersionChoice,
  ): Promise<AnyKvSecret<Data>>;
  /** Returns the names of secrets and folders; folders end in a slash. */
  list(
    path?: string,
    options?: ReadOptions & { readonly after?: string | undefined; readonly limit?: number | undefined },
  ): Promise<readonly string[]>;
  /** Returns the versions and settings of a secret of KV 2, without who changed it. */
  readMetadata(path: string, options?: ReadOptions): Promise<Kv2Metadata>;
}

export interface SnapshotMount {
  readonly type: string;
  readonly description: string;
  readonly accessor: string;
  readonly uuid: string;
  readonly local: boolean;
  readonly seal_wrap: boolean;
  readonly options: Readonly<Record<string, string>> | null;
}

/** What one namespace of a snapshot holds. */
export interface SnapshotView {
  /** Returns a reader for the KV engine at `mount`, of either version. It answers as the server did at that time. */
  secrets(mount: string): SnapshotSecrets;
  /** Returns the secrets engines by path, and the login methods below `auth/`. Paths end in a slash. */
  mounts(): Promise<Readonly<Record<string, SnapshotMount>>>;
  readonly policies: {
    /** Returns the sorted names of the ACL policies. `root` has no text, and is not among them. */
    list(options?: ReadOptions): Promise<readonly string[]>;
    /** Returns a policy as it was written. Throws `NOT_FOUND` if there was none with this name. */
    read(name: string, options?: ReadOptions): Promise<{ readonly name: string; readonly policy: string }>;
  };
}

export interface ProveOptions extends ReadOptions {
  /** Counts records. */
  readonly onProgress?: ((progress: { readonly done: number; readonly total: number }) => void) | undefined;
}

/** A snapshot with its keys. It holds no file open between calls, and does not keep the process alive. */
export interface OpenedSnapshot extends SnapshotView, AsyncDisposable {
  /** To the second, by the server's clock. No sum covers it. */
  readonly takenAt: Date;
  /** Of the whole file, in hex. */
  readonly sha256: string;
  /** Its seal, and the generation of its shares. */
  readonly mark: KeyMark;
  /** Returns the namespaces at any depth. One that is `sealed` needs `namespaceShares`, and hides those below it. */
  namespaces(): Promise<readonly { readonly path: string; readonly sealed: boolean }[]>;
  /** Returns the view of a namespace, by its whole path. `''` and `'root'` are the root namespace. */
  withNamespace(namespace: string): SnapshotView;
  /** Decrypts every record, keeps none, and names what stayed shut. */
  prove(options?: ProveOptions): Promise<SnapshotProof>;
  /** Drops the keys, and aborts calls that are still running. */
  close(): void;
}

export interface ShutRecords {
  /** The name of a record, or what the names of a namespace's records begin with. */
  readonly name: string;
  /**
   * - `sealed-namespace`: it needs shares of its own.
   * - `unlisted-namespace`: no opened namespace lists it, so it is probably below a sealed one.
   * - `damaged`: the authentication tag is wrong.
   * - `unknown-layout`: the keyring has not encrypted it.
   */
  readonly reason: 'sealed-namespace' | 'unlisted-namespace' | 'damaged' | 'unknown-layout';
  /** The path of its namespace, if that is known. */
  readonly namespace: string | undefined;
  readonly records: number;
}

/** `records` is the sum of `opened`, `outsideKeyring` and those in `shut`. */
export interface SnapshotProof {
  /** True if nothing stayed shut. */
  readonly ok: boolean;
  readonly records: number;
  readonly opened: number;
  /** Records that servers need before they are unsealed, such as the settings of the seal. */
  readonly outsideKeyring: number;
  readonly shut: readonly ShutRecords[];
  /** What to do about each of those, and about shares that were wrong. */
  readonly nextSteps: readonly string[];
}
