import { InvalidInputError } from '../../core/errors.ts';
import type { DeclaredAudit, Diagnostics, StorageType } from '../cluster/world.ts';

/** What the fake uses of a configuration. Absent members were not set. */
export interface ServerConfig {
  readonly storage?: ConfiguredStorage;
  readonly listeners: readonly ConfiguredListener[];
  readonly audit: readonly DeclaredAudit[];
  readonly apiAddress?: string;
  readonly clusterAddress?: string;
  readonly disableClustering?: boolean;
  /** Seconds. */
  readonly defaultLeaseTtl?: number;
  readonly maxLeaseTtl?: number;
  readonly unsafeAllowApiAudit?: boolean;
  readonly disableStandbyReads?: boolean;
  readonly ui?: boolean;
  /** Absent members are disabled. */
  readonly diagnostics: Partial<Diagnostics>;
  readonly disableMlock?: boolean;
  readonly logLevel?: string;
  readonly logFormat?: string;
  readonly pidFile?: string;
  /** Only `shamir` is supported. */
  readonly seal?: string;
  readonly unknown: readonly UnknownField[];
}

export interface ConfiguredStorage {
  readonly type: StorageType;
  readonly path?: string;
  readonly nodeId?: string;
  readonly maxEntryBytes?: number;
  readonly retryJoin: boolean;
}

export interface ConfiguredListener {
  /** `host:port`. */
  readonly address: string;
  /** Absent: plain HTTP. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string; readonly clientCaFile?: string };
}

/** A name that the server does not know. It logs a warning and continues. */
export interface UnknownField {
  readonly name: string;
  /** Absent for JSON, whose parser keeps no positions. */
  readonly position?: { readonly line: number; readonly column: number };
}

/** A configuration that the server rejects. `problem` has the server's message. */
export class ServerConfigError extends InvalidInputError {
  override readonly name: string = 'ServerConfigError';
  readonly problem: string;

  constructor(problem: string) {
    super('configuration', problem);
    this.problem = problem;
  }
}
