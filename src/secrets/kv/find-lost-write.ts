import { VaultError } from '../../core/errors.ts';
import { isSame, parseJson } from '../../core/json.ts';
import { isBlocked, undefinedIf } from '../../http/ignore-failure.ts';
import type { Kv2Secret, Kv2VersionInfo, SecretInput } from '../routes.ts';
import type { CallTimer } from './call-timer.ts';
import { isPatched } from './compare-data.ts';

/** A write whose response was lost. */
export interface LostWrite {
  readonly data: SecretInput;
  /** The version that the caller passed as `cas`. */
  readonly cas: number | undefined;
  /** `patch` changes some fields, `write` replaces all of them. */
  readonly kind: 'patch' | 'write';
}

/** A version of the secret, with the `Date` header of the response that returned it. */
interface ReadVersion {
  readonly secret: Kv2Secret<object>;
  readonly date: string | undefined;
}

/** The information from which to determine whether a write was applied. */
export interface Evidence {
  /**
   * Reads a version at the active node, by default the newest. Returns `undefined` if there is no such
   * version.
   */
  read(version?: number): Promise<ReadVersion | undefined>;
  /** The data as it was sent. The caller may change its object afterwards. */
  readonly json: string;
  readonly timer: CallTimer;
  /** The last version that this client had written when the call began. */
  readonly before: Kv2VersionInfo | undefined;
  /** Returns the last version that another call of this client has written by now. */
  latest(): Kv2VersionInfo | undefined;
}

/**
 * Searches the versions that were created during a call for the one that the call wrote. Returns `undefined`
 * if there is none, so that the write can be retried.
 *
 * @throws if the outcome is unknown, because a version that may be this write is deleted or its age is
 * unclear.
 * @param isAfterConflict - True if a retry has just failed its check-and-set.
 */
export async function findLostWrite(
  write: LostWrite,
  evidence: Evidence,
  isAfterConflict = false,
): Promise<Kv2VersionInfo | undefined> {
  const { read, timer, before } = evidence;
  const { cas } = write;
  let found = await read();
  // The conflict suggests a version that this read lacks, so the read may have come from a stale standby.
  if (isAfterConflict && cas !== undefined && (found?.secret.metadata.version ?? 0) <= cas)
    throw undecided(cas + 1);
  while (found !== undefined) {
    const { data, metadata } = found.secret;
    const { version } = metadata;
    if (version <= (cas ?? 0) || isAtMost(metadata, before)) return undefined;
    const latest = evidence.latest();
    const isOfAnotherCall = version === latest?.version && isAtMost(metadata, latest);
    const mayBeOurs = (cas === undefined || version === cas + 1) && !isOfAnotherCall;
    if (mayBeOurs && (data === null || (await hasOurData(write, found.secret, evidence)))) {
      const age = await timer.ageOf(metadata.created_time, found.date);
      if (age === 'before-call') return undefined;
      if (age === 'during-call' && data !== null) return metadata;
      throw undecided(version);
    }
    // Newer versions from other clients may hide ours. With `cas`, ours can only be version `cas + 1`.
    const next = cas === undefined ? version - 1 : cas + 1;
    if (next === 0 || next === version || (await timer.isOlder(metadata.created_time, found.date)))
      return undefined;
    found = await read(next);
    if (found === undefined) throw undecided(next);
    // A mock may return the same secret for every version.
    if (found.secret.metadata.version !== next) return undefined;
  }
  return undefined;
}

async function hasOurData(
  { kind }: LostWrite,
  stored: Kv2Secret<object>,
  { read, json }: Evidence,
): Promise<boolean> {
  const sent = parseJson(json);
  if (kind === 'write') return isSame(sent, stored.data);
  if (!isPatched(stored.data, sent, stored.data)) return false;
  // A later patch of other fields by another client also contains our values. Only the previous version shows
  // which patch created this one.
  const { version } = stored.metadata;
  const previous = version > 1 ? await read(version - 1).catch(undefinedIf(isBlocked)) : undefined;
  return isPatched(previous?.secret.data ?? stored.data, sent, stored.data);
}

/** The time is compared too, because the numbers begin again after a secret was deleted with its metadata. */
function isAtMost(one: Kv2VersionInfo, other: Kv2VersionInfo | undefined): boolean {
  return (
    other !== undefined &&
    one.version <= other.version &&
    Date.parse(one.created_time) <= Date.parse(other.created_time)
  );
}

function undecided(version: number): VaultError {
  return new VaultError('NOT_CONVERGED', `cannot tell whether this call wrote version ${version}`);
}
