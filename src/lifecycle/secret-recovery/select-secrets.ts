import { checkInteger } from '../../core/check-number.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { adviceOnUrlSyntax } from '../../http/errors/kv-path-advice.ts';
import { asFolder } from '../../secrets/kv/walk-folders.ts';
import { notFound } from '../snapshot-reader/errors.ts';
import { segmentsOf } from '../snapshot-reader/kv2-names.ts';
import type { VersionChoice } from '../snapshot-reader/snapshot-types.ts';
import { byCodePoint } from '../snapshot-reader/snapshot-view.ts';
import type { StoredKv, StoredVersion } from '../snapshot-reader/stored-kv.ts';
import type { RecoverSecretsOptions } from './recovery-types.ts';

export interface Paths {
  /** A folder is `''` or ends in a slash. */
  readonly from: string;
  /** What replaces `from` in each path. */
  readonly to: string;
  readonly toMount: string;
}

export interface Selection {
  /** Sorted in file order, so that the snapshot is read only once. */
  readonly versions: readonly StoredVersion[];
  readonly skipped: readonly string[];
  /** One error for each secret whose metadata, and therefore its path, cannot be read. */
  readonly problems: readonly VaultError[];
}

const isFolder = (path: string): boolean => path === '' || path.endsWith('/');

/** Checks a plan, and returns its paths. */
export function checkPlan(plan: RecoverSecretsOptions): Paths {
  if (typeof plan?.path !== 'string')
    throw new InvalidInputError(
      'path',
      'must name a secret, or a folder with a slash at its end; "" is the whole engine',
    );
  const { to = {} } = plan;
  const mount = asFolder('mount', plan.mount);
  const toMount = asFolder('to.mount', to.mount ?? mount);
  // With a different target, the source path is never sent, so it may be a name that the client would reject.
  const from =
    to.path === undefined
      ? asFolder('path', plan.path)
      : segmentsOf(plan.path)
          .map(segment => `${segment}/`)
          .join('');
  const target = asFolder('to.path', to.path ?? plan.path);
  if (isFolder(plan.path)) {
    if (plan.version !== undefined)
      throw new InvalidInputError('version', 'selects a version of one secret, but "path" is a folder');
    return { from, to: target, toMount };
  }
  checkInteger('version', plan.version ?? 0, { min: 0 });
  const intoFolder = isFolder(to.path ?? plan.path);
  return {
    from: from.slice(0, -1),
    to: intoFolder ? target + from.split('/').at(-2) : target.slice(0, -1),
    toMount,
  };
}

/**
 * Returns the path of a secret at the target. Throws for a name that servers accept but the client does not
 * send.
 */
export function targetOf({ from, to }: Paths, path: string): string {
  const target = to + path.slice(from.length);
  try {
    asFolder('path', target);
    return target;
  } catch (error) {
    if (!isVaultError(error, 'INVALID_INPUT')) throw error;
    throw new InvalidInputError(
      'path',
      'has a name that the client does not send, such as one with an invisible character; recover it alone, with another name in "to.path"',
    );
  }
}

/** Finds the secrets at a path of the snapshot, without their data. Throws `NOT_FOUND` if there is none. */
export async function selectSecrets(kv: StoredKv, path: string, choice: VersionChoice): Promise<Selection> {
  if (!isFolder(path)) {
    const key = await kv.find(path);
    const chosen = key
      ? kv.choose(key, choice)
      : `no such secret; ${prefixHint(kv, path) ?? adviceOnUrlSyntax(path) ?? 'for a folder, end "path" with a slash'}`;
    if (typeof chosen === 'string') throw notFound(chosen);
    return { versions: [chosen], skipped: [], problems: [] };
  }
  const keys = await kv.findAll(path);
  if (keys.length === 0)
    throw notFound(
      `no secret in this folder; ${prefixHint(kv, path) ?? 'for one secret, leave out the slash at the end'}`,
    );
  const versions: StoredVersion[] = [];
  const skipped: string[] = [];
  for (const key of keys) {
    if (key instanceof VaultError) continue;
    const chosen = kv.choose(key, choice);
    if (typeof chosen === 'string') skipped.push(key.path);
    else versions.push(chosen);
  }
  versions.sort((one, other) => byCodePoint(one.record, other.record));
  return { versions, skipped, problems: keys.filter(key => key instanceof VaultError) };
}

/**
 * Returns a hint for a common mistake: CLI paths start with the mount, and policy paths also contain `data/`.
 */
function prefixHint({ mount }: StoredKv, path: string): string | undefined {
  const prefix = [`${mount.path}data/`, mount.path, 'data/'].find(one => path.startsWith(one));
  return prefix && `"path" begins inside the engine, so leave out ${prefix}`;
}
