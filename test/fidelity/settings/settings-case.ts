import type { FakeFlavor } from '../../../src/testing/wire/flavor.ts';

export type Body = Readonly<Record<string, unknown>>;

/** A method and a path, such as `POST sys/auth/ldap`, and a body. */
export type Step = readonly [request: string, body?: Body];

/**
 * One endpoint that stores settings. Everywhere, `{n}` stands for a number that is new in each request, and `{mock}` for
 * the host and port of a loopback HTTP server that responds with 404.
 */
export interface SettingsCase {
  /** Unless `path` has `{n}`, this runs again after each accepted write, so it must undo one. */
  readonly setup: readonly Step[];
  readonly path: string;
  readonly valid: Body;
  /** Tells two cases of one path apart. */
  readonly variant?: string;
  /** Writes `valid` first, and then each change alone. By default, a change is sent together with `valid`. */
  readonly update?: boolean;
  /** The fields to vary. Default: all that the server's schema names. */
  readonly fields?: RegExp;
  /** Fields that are never varied, each with the reason: above all, those that make a server connect to something. */
  readonly fixed?: Readonly<Record<string, string>>;
  /** Changes that the schema does not suggest: members of enums, conflicting pairs, limits. */
  readonly changes?: readonly Body[];
  readonly only?: readonly FakeFlavor[];
}

export interface Difference {
  /**
   * - `accepts`: only the fake accepts the request.
   * - `rejects`: only the server accepts it.
   * - `empty`: both accept an empty value, and read back different ones.
   * - `unsupported`: the server accepts it, and the fake throws `UNSUPPORTED_BY_FAKE`.
   * - `words`: both reject it, with different statuses or messages.
   */
  readonly kind: 'accepts' | 'rejects' | 'empty' | 'unsupported' | 'words';
  readonly path: string;
  readonly change: Body;
  readonly fake: string;
  readonly real: string;
}

export interface Tolerated {
  readonly reason: string;
  matches(difference: Difference): boolean;
}

/** What each file in `cases/` exports. */
export interface Area {
  readonly cases: readonly SettingsCase[];
  readonly tolerated?: readonly Tolerated[];
}

/** Replaces the auth method at `auth/TYPE` by a new one. */
export function authMount(type: string): Step[] {
  return [[`DELETE sys/auth/${type}`], [`POST sys/auth/${type}`, { type }]];
}

/** Replaces the secrets engine at `TYPE` by a new one. */
export function secretsMount(type: string, body: Body = { type }): Step[] {
  return [[`DELETE sys/mounts/${type}`], [`POST sys/mounts/${type}`, body]];
}

/** One change for each value. */
export function each(field: string, ...values: readonly unknown[]): Body[] {
  return values.map(value => ({ [field]: value }));
}
