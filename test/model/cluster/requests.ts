/** Queries the servers directly, without the client under test. */
import { type Beginning, running } from './model.ts';

interface NodeResponse {
  /** 0 if there was no response. */
  readonly status: number;
  readonly errors?: readonly string[];
  readonly sealed?: boolean;
  readonly initialized?: boolean;
  readonly t?: number;
  readonly n?: number;
  readonly version?: string;
  readonly type?: string;
  readonly migration?: boolean;
  readonly is_self?: boolean;
  readonly root_token?: string;
  readonly keys?: readonly string[];
  readonly raft_applied_index?: number;
  readonly auth?: { readonly client_token: string };
  readonly data?: {
    readonly value?: string;
    readonly term?: number;
    readonly sealed?: boolean;
    readonly key_shares?: readonly string[];
    readonly config?: { readonly servers: readonly { readonly node_id: string; readonly voter: boolean }[] };
  };
}

export async function request(
  { site, token }: Pick<Beginning, 'site' | 'token'>,
  id: string,
  path: string,
  body?: object,
): Promise<NodeResponse> {
  try {
    const response = await site.transport({
      origin: site.address(id),
      method: body ? 'PUT' : 'GET',
      path: `/v1/${path}`,
      headers: token === undefined || path.endsWith('/login') ? {} : { 'x-vault-token': token },
      body: body && JSON.stringify(body),
      signal: undefined,
      timeoutMs: 30_000,
    });
    return Object.assign(JSON.parse((await response.text()) || '{}'), { status: response.status });
  } catch {
    return { status: 0 };
  }
}

export async function until<Found>(
  { site }: Beginning,
  what: string | (() => string),
  find: () => Promise<Found | false | undefined>,
  timeoutMs = 120_000,
): Promise<Found> {
  for (const endMs = site.clock.nowMs() + timeoutMs; site.clock.nowMs() < endMs; await site.pass(250)) {
    const found = await find();
    if (found) return found;
  }
  throw new Error(`timed out waiting for ${typeof what === 'string' ? what : what()}`);
}

/** The last known leader is queried first, since it usually still leads. */
const lastLeader = new WeakMap<Beginning, string>();

export async function leader(model: Beginning): Promise<string> {
  const last = lastLeader.get(model);
  const ids = [...running(model)].sort((a, b) => Number(b === last) - Number(a === last));
  const found = await until(model, 'a leader', async () => {
    for (const id of ids) if ((await request(model, id, 'sys/leader')).is_self) return id;
    return undefined;
  });
  lastLeader.set(model, found);
  return found;
}

/** Returns the leader's response, and retries across elections. */
export function requestLeader(model: Beginning, path: string, body?: object): Promise<NodeResponse> {
  return until(model, `a response to ${path}`, async () => {
    const response = await request(model, await leader(model), path, body);
    return [200, 204, 400, 403, 404].includes(response.status) && response;
  });
}

/** Waits until each of these nodes has applied the leader's log, has sealed itself, or cannot decrypt the data. */
export async function caughtUp(model: Beginning, ids: readonly string[]): Promise<void> {
  const { raft_applied_index: goal = 0 } = await requestLeader(model, 'sys/leader');
  for (const id of ids) {
    await until(model, `${id} to catch up`, async () => {
      const response = await request(model, id, 'sys/leader');
      return (
        (response.raft_applied_index ?? 0) >= goal ||
        lacksKey(response) ||
        (await request(model, id, 'sys/seal-status')).sealed
      );
    });
  }
}

export async function keyringTerm(model: Beginning): Promise<number> {
  return (await requestLeader(model, 'sys/key-status')).data?.term ?? 0;
}

export async function leaderVersion(model: Beginning): Promise<string | undefined> {
  return (await requestLeader(model, 'sys/seal-status')).version;
}

/** A node lacks the key of a term, or has another key for it because a restore has made the keyrings diverge. */
export function lacksKey({ errors }: NodeResponse): boolean {
  return /no decryption key|message authentication failed/.test(String(errors));
}

/** Types shares into a sealed node, as holders do. Returns whether they unsealed it. */
export async function typeShares(
  model: Beginning,
  id: string,
  shares: readonly string[],
  pause?: () => Promise<void>,
): Promise<boolean> {
  for (const key of shares) {
    const { status, sealed, errors } = await request(model, id, 'sys/unseal', { key });
    if (status !== 200 && status !== 400)
      throw new Error(`${id} does not accept shares: ${errors ?? 'no response'}`);
    if (sealed !== true) return sealed === false;
    await pause?.();
  }
  await request(model, id, 'sys/unseal', { reset: true });
  return false;
}
