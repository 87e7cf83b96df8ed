import type { ReadySubject } from '../shared.ts';
import type { Target } from '../target-ids.ts';

/** One resource that is read, changed in one field, and written back. */
export interface RoundTrip<Api = unknown, Stored = unknown> {
  /** The method that writes, as `Class.method`. A method may have several rows. */
  readonly method: string;
  /** The resource, for the title of the test. */
  readonly what: string;
  /** Which targets have the resource. Default: all. */
  readonly on?: (target: Target) => boolean;
  /** Whether a real server needs PostgreSQL for it. */
  readonly needsPostgres?: boolean;
  /**
   * Creates the resource, and returns what `read` and `write` need. Its settings should differ from the defaults,
   * or a write that resets them goes unnoticed. The name is unique, so it can also name a mount.
   */
  create(subject: ReadySubject, name: string): Promise<Api>;
  read(api: Api, name: string): Promise<Stored>;
  /** Writes `{ ...read, field }` as a user would, without a cast. */
  write(api: Api, name: string, read: Stored): Promise<unknown>;
  /** The fields that a read shows differently after `write`. */
  readonly changed: NoInfer<Partial<Stored>>;
  /** Fields that the server changes with every write, such as a timestamp. */
  readonly volatile?: readonly string[];
  /**
   * What `write` does under another name: it creates a copy that differs only in the fields `except`, or it throws
   * an error that matches `fails`. It is `false` if the write cannot create a resource.
   */
  readonly copy: false | { readonly except: readonly string[] } | { readonly fails: RegExp };
  /** Checks what a read does not show of the original, such as its password. It runs after each `write`. */
  verify?(api: Api, name: string): Promise<void>;
}

/** Infers the types of one row. */
export function roundTrip<Api, Stored extends object>(row: RoundTrip<Api, Stored>): RoundTrip {
  return row;
}
