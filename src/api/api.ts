import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import { checkOptions } from '../http/request/check-options.ts';
import { recordName } from '../http/request/record-name.ts';
import type { Requester } from '../routes.ts';
import { callOperation, type OperationOptions, type Verb } from './call-operation.ts';
import type { Engines } from './engines.ts';
import type { Operation, OperationAnswer, OperationArguments } from './operation.ts';

export type EngineName = keyof Engines;

/** The operations of one verb: a path as the API pages write it, then its parameters and fields in one object. */
// With `infer`, the compiler works out the operation that is called, not every one of this verb.
export type CallPath<Paths> = <Path extends keyof Paths & string>(
  path: Path,
  ...rest: Paths[Path] extends infer Called extends Operation ? OperationArguments<Called> : never
) => Promise<Paths[Path] extends infer Called extends Operation ? OperationAnswer<Called['gives']> : never>;

/** The operations of an engine, by the words of the servers' command line. */
export type EngineApi<Name extends EngineName> = {
  readonly [Word in keyof Engines[Name]]: CallPath<Engines[Name][Word]>;
};

/** The mount of an engine, alone or as an option. Some engines have a fixed one, and KV has no default. */
type Place<Name> = Name extends 'sys' | 'identity' | 'cubbyhole' | 'auth/token'
  ? []
  : Name extends 'kv1' | 'kv2'
    ? [options: string | { readonly mount: string }]
    : [options?: string | { readonly mount?: string | undefined }];

/**
 * Returns every operation of an engine, typed: paths complete in an editor, and so do their fields and answers.
 *
 * The words are those of the command line: `read`, `list`, `write`, `patch`, `delete`. Parameters of the path and fields
 * go into one object. What the server answers is in `data`; a login is in `auth`. An operation that not every server has
 * shows them in the type of its options: `OnlyOn<'openbao-2.7.2'>`.
 *
 * Token: the client's. Retried: reads; writes, and reads that create something such as `creds/`,
 * only when the request was not sent.
 *
 * @param engine - The type of the engine, `transit` or `auth/approle`; also `sys` and `identity`.
 * @param mount - Where it is mounted, without `auth/`. Default: the name of its type.
 * @example
 * ```ts
 * const transit = api(vault, 'transit', { mount: 'payments' });
 * const { data } = await transit.write('encrypt/{name}', { name: 'orders', plaintext: 'aGVsbG8=' });
 * ```
 */
export function api<Name extends EngineName>(
  vault: ClientOrSession<Requester>,
  engine: Name,
  ...[options]: Place<Name>
): EngineApi<Name> {
  const client = clientOf(vault);
  checkOptions(options, { argument: 'options', misplaced: ['wrapTtl'] });
  checkOptions(options, { rejects: ['planOnly', 'cas'] });
  const mount = typeof options === 'string' ? options : options?.mount;
  // The route of errors and events keeps a placeholder for the mount.
  const [type = ''] = /\w+$/.exec(engine) ?? [];
  const place = mount === undefined ? `/${engine}` : `/${engine.slice(0, -type.length)}{+${type}}`;
  const on =
    (verb: Verb) =>
    async (path: string, fields: object = {}, options?: OperationOptions): Promise<unknown> => {
      const params: Record<string, unknown> = { [type]: mount };
      const rest: Record<string, unknown> = { ...fields };
      for (const [, name = ''] of path.matchAll(/\{\+?(\w+)\}/g)) {
        params[name] =
          verb !== 'list' && /name$|^role$/.test(name) ? recordName(rest[name], name) : rest[name];
        delete rest[name];
      }
      return await callOperation(client, {
        verb,
        path: path === '' ? place : `${place}/${path}`,
        params,
        fields: rest,
        options,
      });
    };
  const words: Readonly<Record<Verb, unknown>> = {
    read: on('read'),
    list: on('list'),
    scan: on('scan'),
    write: on('write'),
    patch: on('patch'),
    delete: on('delete'),
  };
  return words as unknown as EngineApi<Name>;
}
