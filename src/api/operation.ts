import type { AuthEnvelope, Envelope, WrapInfo } from '../core/envelope.ts';
import type { CallOptions, RequestOptions } from '../http/request/route.ts';

export type { Duration } from '../core/duration.ts';

/** What the table of operations is written in. */
export type Values = Readonly<Record<string, unknown>>;
export type Texts = Readonly<Record<string, string>>;
export type None = Record<never, never>;

/** The names of things. Some lists tell more about each. */
export interface Keys<Info = unknown> {
  readonly keys: readonly string[];
  readonly key_info?: Readonly<Record<string, Info>>;
}

/** For paths whose fields are the caller's own: a field named like the path parameter would be lost. */
export interface OwnFields {
  readonly 'Use vault.write(path, fields): the fields of this operation are your own': never;
}

/** One operation: its fields, what stands in `data` of its answer, and the servers that have it when not all do. */
export interface Operation {
  readonly takes: object;
  readonly gives: unknown;
  readonly on: string;
}

/**
 * A line of the table. Fields of one type share a key there, as in `{ 'ttl max_ttl'?: Duration }`, and are split only
 * when they are used. That saves the compiler memory.
 */
export interface Op<Takes, Gives, On = never> {
  readonly takes: Split<Takes>;
  readonly gives: Split<Gives>;
  readonly on: On;
}

type Split<Fields> = Fields extends Values
  ? { [Names in keyof Fields as Words<Names>]: Fields[Names] }
  : Fields;

type Words<Text, Found = never> = Text extends `${infer Word} ${infer Rest}`
  ? Words<Rest, Found | Word>
  : Extract<Found | Text, PropertyKey>;

/** An optional field may be `undefined`, also with `exactOptionalPropertyTypes`. */
type OrUndefined<Fields> = {
  [Name in keyof Fields]: None extends Pick<Fields, Name> ? Fields[Name] | undefined : Fields[Name];
};

interface WrapOptions extends CallOptions, Pick<RequestOptions, 'wrapTtl'> {}

/** Options of an operation that not every server has. `Servers` names those that do; there is nothing to pass. */
export interface OnlyOn<Servers> extends WrapOptions {
  readonly servers?: Servers;
}

type Options<Called extends Operation> = [Called['on']] extends [never] ? WrapOptions : OnlyOn<Called['on']>;

/** What is passed after the path: the fields, unless none is needed, and options. */
export type OperationArguments<Called extends Operation> = [Called['gives']] extends ['bytes']
  ? [fields: OrUndefined<Called['takes']>, options: Options<Called> & { readonly expect: 'stream' }]
  : None extends Called['takes']
    ? [fields?: OrUndefined<Called['takes']>, options?: Options<Called>]
    : [fields: OrUndefined<Called['takes']>, options?: Options<Called>];

/** What an operation answers: `data` in an envelope, a login, a wrapping token, or a stream of bytes. */
export type OperationAnswer<Gives> = [Gives] extends ['login']
  ? AuthEnvelope
  : [Gives] extends ['wrapped']
    ? Envelope<null> & { readonly wrap_info: WrapInfo }
    : [Gives] extends ['bytes']
      ? ReadableStream<Uint8Array>
      : Envelope<Gives>;
