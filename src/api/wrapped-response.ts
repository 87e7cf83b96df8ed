import type { Envelope, WrapInfo } from '../core/envelope.ts';
import type { Keys, OperationAnswer } from './operation.ts';

export type WrapTtlOf<Given> = Given extends unknown
  ? 'wrapTtl' extends keyof Given
    ? Given['wrapTtl']
    : undefined
  : never;

/** The response of an operation that is called with this `wrapTtl`. */
export type ResponseWith<Gives, Path, WrapTtl> = WrapTtl extends undefined
  ? OperationAnswer<Gives>
  : [Gives] extends ['bytes']
    ? OperationAnswer<Gives>
    :
        | (Envelope<null> & { readonly wrap_info: WrapInfo })
        | NotWrapped<Path extends NodePath ? Gives : Empty<Gives>>;

/** A node can serve these paths of `sys` without its token store, and then ignores `wrapTtl`. */
type NodePath =
  | 'health'
  | 'init'
  | 'in-flight-req'
  | 'leader'
  | 'metrics'
  | 'seal-status'
  | 'unseal'
  | 'internal/ui/feature-flags'
  | 'storage/raft/join'
  | `${'rekey' | 'generate-root'}${string}`;

/** Servers wrap neither a response without a body nor an empty list. */
type Empty<Gives> = null extends Gives ? null : Extract<Gives, Keys>;

type NotWrapped<Data> = [Data] extends [never] ? never : Envelope<Data> & { readonly wrap_info: null };
