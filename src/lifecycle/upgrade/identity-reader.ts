import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { longWait, type ReportWait } from '../../cluster/long-wait.ts';
import { runWithRetries } from '../../cluster/run-check.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import { type ListResponse, paginate } from '../../http/response/paginate.ts';
import type { CallOptions } from '../../routes.ts';
import type { UpgradeRun } from './upgrade-run.ts';

/** More could make a leader that is short of CPU lose its leadership. */
const maxConcurrency = 5;

/**
 * Reads policies and identities from the active node. A failure proves no lockout, so it must not stop the upgrade.
 * It is recorded in `gaps` instead.
 */
export class IdentityReader {
  /** The first error for each path that could not be read completely. */
  readonly gaps: Map<string, VaultError> = new Map();
  readonly #run: UpgradeRun;
  readonly #report: ReportWait;

  constructor(run: UpgradeRun) {
    this.#run = run;
    this.#report = longWait(run.vault.clock, run.call.onFailure);
  }

  /** Returns the keys of a list with their `key_info`, or nothing if the request fails. */
  async list<Info>(namespace: string, path: string): Promise<Map<string, Partial<Info>>> {
    const listed = new Map<string, Partial<Info>>();
    await this.#attempt(namespace, path, async leader => {
      const { data } = await this.#check(leader, call =>
        paginate(async query => (await send(leader, 'LIST', path, call, query)) as ListResponse),
      );
      const infos = (data?.key_info ?? {}) as Readonly<Record<string, Partial<Info>>>;
      for (const key of data?.keys ?? []) listed.set(key, infos[key] ?? {});
    });
    return listed;
  }

  /** Reads the entries that exist below `path`, until a request fails. */
  async readEach<Data>(
    namespace: string,
    path: string,
    names: readonly string[],
    visit: (data: Data, name: string) => void,
  ): Promise<void> {
    const left = new Set(names);
    if (left.size === 0) return;
    await this.#attempt(namespace, `${path}/*`, async leader => {
      const queue = [...left].values();
      const errors: unknown[] = [];
      const work = async (): Promise<void> => {
        for (const name of queue) {
          const { data } = await this.#check(leader, call => send(leader, 'GET', `${path}/${name}`, call));
          if (data) visit(data as Data, name);
          left.delete(name);
          this.#report(() => `${left.size} entries of ${namespace}${path} are left to read`);
          if (errors.length > 0) return;
        }
      };
      await Promise.all(
        Array.from({ length: maxConcurrency }, () => work().catch(error => errors.push(error))),
      );
      if (errors.length > 0) throw errors[0];
    });
  }

  async #attempt(
    namespace: string,
    path: string,
    work: (leader: VaultClient) => Promise<void>,
  ): Promise<void> {
    const { vault, call } = this.#run;
    const read = (leader: VaultClient): Promise<void> =>
      work(leader.withNamespace(namespace)).catch((error: unknown) => {
        if (!isVaultError(error) || error.code === 'ABORTED') throw error;
        this.gaps.set(namespace + path, error);
      });
    this.#report(() => `reading ${namespace}${path}`);
    await onActiveNode(vault, call, read);
  }

  async #check<Value>(leader: VaultClient, request: (call: CallOptions) => Promise<Value>): Promise<Value> {
    // The server builds a list of all entities before it responds.
    const { signal, timeoutMs } = this.#run.call;
    const result = await runWithRetries(leader, request, { signal, timeoutMs });
    if (result.blockedBy) throw result.blockedBy;
    return result.value;
  }
}

/** The server's own 404 means an empty list or a deleted entry. */
async function send(
  node: VaultClient,
  method: 'GET' | 'LIST',
  path: string,
  call: CallOptions,
  query?: object,
): Promise<{ readonly data?: unknown }> {
  const { status, body } = await node.send(
    addedCheck({
      ...call,
      route: `${method} /{+path}`,
      params: { path },
      query,
      accept: (code: number) => code === 404,
      acceptsOnlyVault: true,
    }),
  );
  if (status === 404) return {};
  if (typeof body === 'object' && body !== null && 'data' in body) return body;
  throw new VaultError('PROTOCOL', `${method} ${path}: the response has no data`);
}
