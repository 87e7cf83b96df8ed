/**
 * How an option's value is read. With `protective`, ignoring the option could lose or expose something, so another
 * spelling of it is rejected.
 */
type Kind =
  /** It is passed on as it is. */
  | 'value'
  | 'protective value'
  /** It stays bound to the caller's object. A protective one must be a function. */
  | 'callback'
  | 'protective callback'
  /** It works, but is not in the type, so no warning suggests it. */
  | 'undeclared'
  | 'protective undeclared'
  /** It cannot matter to this call, so it is dropped without a warning. */
  | 'unused';

type FlagKind =
  /** Text such as `"false"` means what it says. For a protective flag, `false` is the value that protects. */
  | 'flag'
  | 'protective flag'
  /** Only `true` turns it on, because on is the riskier setting. */
  | 'strict flag'
  /** No text turns it off, because off is the riskier setting. */
  | 'safeguard'
  | 'protective safeguard'
  /** Anything but `true` and `false` is rejected. */
  | 'boolean'
  | 'protective boolean';

/** An option that the call cannot obey, and must not ignore. It is rejected in any spelling, unless it is `false`. */
export interface Rejected {
  readonly rejected: string;
  /** The argument that the error names before the key. */
  readonly argument?: string;
}

/** An option that the call does not have, with better advice than the nearest name. */
interface Ignored {
  readonly ignored: string;
}

/** An option whose value has options of its own. */
interface Nested<Options> {
  readonly nested: OptionTable<Options>;
}

export type Rule = Kind | FlagKind | Rejected | Ignored | { readonly nested: AnyTable };

/**
 * The key of what a table does with keys that it lacks, instead of warning. `pass` is for an object that is not ours,
 * such as the options of `node:https`.
 */
export const otherKeys: unique symbol = Symbol('otherKeys');

/** The key of a function that gets what was passed in place of the object. It returns the right form, or throws. */
export const wrongForm: unique symbol = Symbol('wrongForm');

interface Settings {
  readonly [otherKeys]?: 'pass' | 'reject';
  readonly [wrongForm]?: (given: unknown) => string;
}

export type AnyTable = Readonly<Record<string, Rule>> & Settings;

type KeysOf<Options> = Options extends unknown ? keyof Options & string : never;
type ValueOf<Options, Name> = Options extends unknown ? Options[Name & keyof Options] : never;

type RuleFor<Value> = [Value] extends [never]
  ? Rule
  : [Value] extends [boolean]
    ? FlagKind | 'undeclared' | 'unused'
    : Kind | Rejected | Nested<Extract<Value, object>>;

/**
 * The rule for each option of a function. The compiler rejects a table that lacks a key of `Options`, or that reads a
 * boolean as a plain value. Rules for other names say what to do with the options of other calls.
 */
export type OptionTable<Options> = AnyTable & {
  readonly [Name in KeysOf<Options>]: RuleFor<NonNullable<ValueOf<Options, Name>>>;
};

/** Rules for the protective options of other calls, for a call that cannot obey them. */
export const cannot: Readonly<Record<'wrap' | 'checkAndSet' | 'plan' | 'selectVersion', Rejected>> = {
  wrap: {
    rejected: 'this call cannot return a wrapping token; pass it to vault.read or vault.write instead',
  },
  checkAndSet: {
    rejected: 'this call cannot check and set; for secrets, use write or patch of a KV engine of version 2',
  },
  plan: { rejected: 'this call has no dry run, and would make the change; leave the option out to make it' },
  selectVersion: {
    rejected:
      'this call cannot select a version; in a KV engine of version 2, get takes "version" and delete "versions"',
  },
};

/** Returns the rule for an option of the call that was put into another argument. */
export function misplacedIn(argument: string): Rejected {
  return { rejected: 'has no effect here; pass it with the options of the call', argument };
}
