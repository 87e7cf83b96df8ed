import { isVaultError } from '../../../../src/core/errors.ts';
import { dataOf } from '../cluster-state.ts';
import type { TestbedNode } from '../testbed.ts';
import { callUntilRecovered } from './call-until-recovered.ts';
import { type Caller, describeError } from './caller.ts';

interface Write {
  readonly path: string;
  /** The data, which no other write has. */
  readonly id: string;
  readonly version?: number;
  readonly error?: unknown;
}

/** When single writes begin, relative to the failure, so that it hits some of them in flight. */
const burstMs = [-7, -2, 100];

/** Writes with `cas`. What each call reports must agree with the version history. */
export const casWrites: Caller = async context => {
  const { timeline, path, violation } = context;
  const vault = context.connect(context.credentials.token);
  const writes: Write[] = [];
  let count = 0;
  const write = async (path: string, cas: number): Promise<number> => {
    const id = `write ${++count} at ${Math.round(timeline.nowMs())} ms`;
    try {
      const { version } = await vault.kv('secret').write(path, { id }, { cas });
      writes.push({ path, id, version });
      return version;
    } catch (error) {
      writes.push({ path, id, error });
      throw error;
    }
  };

  let version: number | undefined = await write(path, 0);
  const update = async (): Promise<void> => {
    const cas = version ?? (await vault.kv('secret').get(path)).metadata.version;
    // After a failure, the current version is unknown.
    version = undefined;
    version = await write(path, cas);
  };
  const locks = burstMs.map((atMs, index) => timeline.at(atMs).then(() => write(`${path}-${index}`, 0)));
  await Promise.all([callUntilRecovered(context, update), Promise.allSettled(locks)]);

  // A frozen node may apply a request after it has resumed, so the history is read last.
  return async leader => {
    for (const [path, history] of await historiesOf(leader, writes)) {
      for (const one of writes.filter(one => one.path === path)) {
        const versions = history.flatMap((id, index) => (id === one.id ? [index + 1] : []));
        if (agrees(one, versions)) continue;
        const reported = one.version === undefined ? describeError(one.error) : `version ${one.version}`;
        violation(`${one.id} is in the versions [${versions}], but its caller got ${reported}`);
      }
    }
  };
};

function agrees({ version, error }: Write, versions: readonly number[]): boolean {
  if (version !== undefined) return versions.length === 1 && versions[0] === version;
  if (!isVaultError(error)) return false;
  const isNotApplied = error.code === 'CHECK_AND_SET_FAILED' || ('unsent' in error && error.unsent === true);
  return versions.length <= (isNotApplied ? 0 : 1);
}

/** Returns the IDs in the versions of each path, oldest first. */
async function historiesOf(leader: TestbedNode, writes: readonly Write[]): Promise<Map<string, string[]>> {
  const histories = new Map(writes.map(({ path }): [string, string[]] => [path, []]));
  for (const [path, history] of histories) {
    const { status, text } = await leader.request('GET', `secret/metadata/${path}`);
    const count: number = status === 404 ? 0 : JSON.parse(text).data.current_version;
    for (let version = 1; version <= count; version++) {
      const stored = await dataOf<{ data: { id: string } }>(
        leader,
        'GET',
        `secret/data/${path}?version=${version}`,
      );
      history.push(stored.data.id);
    }
  }
  return histories;
}
