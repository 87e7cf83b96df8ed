import type { Endpoint, Engine } from '../../endpoint/engine.ts';
import type { Mount } from '../../records/mount.ts';
import type { Facts } from '../../wire/flavor.ts';

/** What a request for help is about. */
export interface HelpTopic {
  readonly facts: Facts;
  readonly mount: Mount;
  readonly engine: Engine;
  /** The path below the mount. */
  readonly path: string;
  readonly storageType: string;
  readonly hasRawStorage: boolean;
  /** Whether the test has mounted this engine. */
  readonly isStub: boolean;
}

/** A path as the help describes it. */
export interface HelpPath {
  /** `^roles/(?P<role_name>…)$` */
  readonly pattern: string;
  readonly segments: readonly string[];
  readonly operations: ReadonlyMap<string, Endpoint>;
  /** The fields of the path and of all its operations. */
  readonly fields: Endpoint['fields'];
}
