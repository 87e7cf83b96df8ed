import { createHash } from 'node:crypto';
import type { StorageFaultMode } from '../controls/faults.ts';
import type { Storage } from '../storage/storage.ts';
import { type ErrorResponse, errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

/** Thrown when a write to the storage fails. The client sees different errors, depending on what was written. */
export class StorageFailure {
  readonly #mode: StorageFaultMode | 'too-large';
  readonly #what: { readonly key: string; readonly text: string; readonly isLog: boolean };

  constructor(
    mode: StorageFaultMode | 'too-large',
    what: { readonly key: string; readonly text: string; readonly isLog: boolean },
  ) {
    this.#mode = mode;
    this.#what = what;
  }

  /** The server's error for this failure. `written` names the operation, such as `update kv1/app/db`. */
  toErrorResponse(
    written: string,
    { requestLine, openbao }: { readonly requestLine: string; readonly openbao: boolean },
  ): ErrorResponse {
    const { key, text, isLog } = this.#what;
    const known = this.#mode === 'too-large' ? [...sizeWordings, ...wordings] : wordings;
    const wording = known.find(one => one.of.test(written) && (one.key?.test(key) ?? true));
    if (wording === undefined) throw this.unsupported(requestLine);
    return wording.toError(text, { openbao, isLog });
  }

  unsupported(requestLine: string): UnsupportedByFake {
    const cause =
      this.#mode === 'too-large'
        ? "with a value above raft's max_entry_size"
        : `on a disk that is ${this.#mode}`;
    return new UnsupportedByFake(`${requestLine} ${cause}`);
  }
}

const reasons = { full: 'no space left on device', 'read-only': 'read-only file system' } as const;

/** Real servers name their own path. */
const raftLog = '/vault/data/raft/raft.db';

/** Raft's error when its log cannot be written. */
export function brokenLog(mode: StorageFaultMode): string {
  return `unable to store logs within log store, err: "write ${raftLog}: ${reasons[mode]}"`;
}

/** The fake stores each mount by itself, a server stores the whole table. */
export function isInTable(key: string): boolean {
  return /^core\/(mounts|auth)\//.test(key);
}

/** The error of file storage. Names are hashed, because they may contain a token. */
export function brokenFile(
  mode: StorageFaultMode,
  what: { readonly key: string; readonly change: 'put' | 'delete'; readonly store: Storage | undefined },
): string {
  const { key, change, store } = what;
  const why = reasons[mode];
  const [, folder = '', name = ''] = /^(core(?=\/)|[^/]+\/[^/]+)\/(.*)$/.exec(key) ?? [];
  const place = `/vault/data/${folder}`;
  const plain = isInTable(key) ? name.replace(/\/.*/, '') : createHash('sha256').update(name).digest('hex');
  const file = `${place}/_${plain}`;
  if (change === 'delete') return `failed to remove "${file}": remove ${file}: ${why}`;
  if (mode === 'full') return `write ${file}.temp: ${why}`;
  return store?.list(`${folder}/`).length === 0 ? `mkdir ${place}: ${why}` : `open ${file}.temp: ${why}`;
}

interface Wording {
  readonly of: RegExp;
  /** What failed to be written first. Absent: anything. */
  readonly key?: RegExp;
  readonly toError: (
    text: string,
    server: { readonly openbao: boolean; readonly isLog: boolean },
  ) => ErrorResponse;
}

const plain: Wording['toError'] = text => multiErrorResponse(text);

const login = /^(create|update) (userpass\/login\/[^/]+|approle\/login)$/;

/** A broken disk fails the first write of a request, whereas the value that is too large may come later. */
const sizeWordings: readonly Wording[] = [
  { of: /^update system\/wrapping\/wrap$/, toError: () => errorResponse('internal error', 500) },
  {
    of: /^(create|update) token\/create$/,
    toError: text => errorResponse(`failed to persist entry: ${text}`),
  },
];

/** Observed with raft on OpenBao 2.7.2 and Vault 1.21.0, and with files on OpenBao 2.6.2. */
const wordings: readonly Wording[] = [
  { of: login, key: /^sys\/(token|expire)\//, toError: () => errorResponse('internal error', 500) },
  {
    of: login,
    key: /^identity\//,
    toError: (text, { openbao }) =>
      errorResponse(openbao ? `failed to persist packed storage entry: ${text}` : 'internal error', 500),
  },
  {
    of: /^(create|update) (kv1|cubbyhole)\//,
    toError: text => multiErrorResponse(`failed to write: ${text}`),
  },
  { of: /^delete (kv1|cubbyhole)\//, toError: plain },
  { of: /^(create|update|patch|delete) kv2\/data\//, toError: plain },
  { of: /^(create|update) kv2\/(delete|destroy|metadata)\//, toError: plain },
  { of: /^delete kv2\/metadata\//, toError: plain },
  { of: /^(create|update) transit\/keys\/[^/]+(\/rotate)?$/, toError: plain },
  { of: /^(create|update) userpass\/users\/[^/]+$/, toError: plain },
  { of: /^(create|update) approle\/role\/[^/]+$/, toError: plain },
  {
    of: /^(create|update) system\/policies\/acl\//,
    toError: text => errorResponse(`failed to persist policy: ${text}`),
  },
  {
    of: /^delete system\/policies\/acl\//,
    toError: text => errorResponse(`failed to delete policy: ${text}`),
  },
  {
    of: /^delete system\/mounts\/[^/]+$/,
    toError: (text, { isLog }) =>
      errorResponse(
        isLog ? 'failed to remove entry from mounts table' : `failed to taint entry in mounts table: ${text}`,
      ),
  },
  {
    of: /^(create|update) system\/mounts\/[^/]+$/,
    toError: () => errorResponse('failed to update mount table'),
  },
  {
    of: /^(create|update) token\/create$/,
    toError: text => errorResponse(`failed to persist accessor index entry: ${text}`),
  },
  {
    of: /^(create|update) token\/renew(-self)?$/,
    toError: text => multiErrorResponse(`failed to persist lease entry: ${text}`),
  },
  {
    of: /^(create|update) token\/revoke$/,
    toError: text =>
      multiErrorResponse(`failed to revoke token: failed to revoke entry: failed to persist entry: ${text}`),
  },
];
