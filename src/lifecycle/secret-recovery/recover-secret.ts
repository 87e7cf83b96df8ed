import { compareVersions } from '../../core/compare-versions.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { isSame } from '../../core/json.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { isBlocked, undefinedIf } from '../../http/ignore-failure.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { Reply } from '../../http/request/call.ts';
import { differencesOf } from '../../secrets/folders/compare-copy.ts';
import { readLive } from '../../secrets/folders/open-folder.ts';
import { lifetimeOf } from '../../secrets/folders/write-copy.ts';
import type { AnyKvSecret } from '../../secrets/kv/any-kv.ts';
import { Kv2 } from '../../secrets/kv/kv2.ts';
import { withOptionalCas } from '../../secrets/kv/kv2-settings.ts';
import type { Kv2Metadata } from '../../secrets/routes.ts';
import { unlessMissing } from '../../secrets/unless-missing.ts';
import { bytesOf } from '../snapshot-reader/record-parsers.ts';
import { parseData, type StoredData, type StoredVersion } from '../snapshot-reader/stored-kv.ts';
import type { RecoveredSecret } from './recovery-types.ts';
import { differingSettings, type Setting, settingOf, settings } from './settings.ts';
import type { TargetEngine } from './target-engine.ts';
import { untilVisible } from './until-visible.ts';

export interface SecretJob extends TargetEngine {
  readonly original: StoredVersion & StoredData;
  readonly to: string;
  readonly overwrite: boolean;
  readonly planOnly: boolean;
  /** Adds a line to `nextSteps`. */
  readonly advise: (text: string) => void;
}

interface TargetState {
  readonly metadata?: Kv2Metadata | undefined;
  readonly secret?: AnyKvSecret | undefined;
}

/**
 * Compares one secret with the target, writes it, and reads it back. It is safe to run again after an
 * interruption at any step. Returns `conflict` if someone else wrote different data meanwhile.
 */
export async function recoverSecret(job: SecretJob): Promise<RecoveredSecret | 'conflict'> {
  const { original, to, overwrite, advise } = job;
  const data = dataAtTarget(job);
  const before = await readTarget(job);
  const found = stateOf(before, data);
  const otherMetadata = before.metadata ? differingSettings(original.metadata, before.metadata) : [];
  const report = (action: RecoveredSecret['action']) => ({
    path: original.path,
    to,
    found,
    otherMetadata,
    action,
  });

  if (found === 'different' && !overwrite) return report('keep');
  if (found === 'deleted' && !overwrite && (await dropsVersion(job, before))) {
    const isDestroyed = before.metadata?.versions[before.metadata.current_version]?.destroyed;
    const remedy = isDestroyed
      ? 'to accept that, pass "overwrite"'
      : 'undelete the secret, or pass "overwrite"';
    advise(`a new version may push out the oldest one (max_versions); ${remedy}`);
    return report('keep');
  }
  const setsMetadata = overwrite || before.metadata === undefined || isUnfinished(job, before, otherMetadata);
  if (found === 'same' && otherMetadata.length === 0) return report('none');
  if (found === 'same' && !setsMetadata) return report('keep');
  if (found === 'deleted' && hasOtherDeleted(job, before))
    advise(
      'the deleted version at the target is not the one from the snapshot; if it is newer, undelete it to read it',
    );
  if (!setsMetadata && otherMetadata.length > 0)
    advise(`keeps its own ${otherMetadata.join(', ')}; "overwrite" replaces that`);
  if (job.planOnly) return report('write');

  // `delete_version_after` applies only to later writes. If the version must not expire, the setting is
  // therefore added after the data is written, or removed before.
  const expires = Boolean(original.version?.deletion_time) && !original.isDeleted;
  const lifetime: Setting[] =
    expires || lifetimeOf(original.metadata) === undefined ? ['delete_version_after'] : [];
  // The other settings wait if the secret exists, because a lower max_versions would make this write drop
  // versions.
  const others = before.metadata ? [] : settings.filter(name => name !== 'delete_version_after');
  const wroteSettings = setsMetadata && (await writeSettings(job, before, [...lifetime, ...others]));
  if (found !== 'same') await writeData(job, before);
  const { secret, metadata } = await untilVisible(
    job,
    () => readTarget(job),
    after =>
      found === 'same'
        ? !wroteSettings || !isSame(after.metadata, before.metadata)
        : hasNewData(job, before, after),
  );
  if (secret === undefined || !isSame(secret.data, data)) return 'conflict';
  if (setsMetadata) await writeSettings(job, { metadata }, settings);

  const source = {
    secret: { data: {}, ...(expires && original.version && { metadata: original.version }) },
    metadata: original.metadata,
  };
  for (const text of differencesOf(source, { secret, metadata: metadata && original.metadata })) advise(text);
  return report('write');
}

/**
 * Returns the data as the target will return it. Throws if the target's KV version would alter or reject it.
 */
function dataAtTarget({ kv, original }: SecretJob): StoredData['data'] {
  const { data } = parseData(original.record, original.text, kv instanceof Kv2);
  if (kv instanceof Kv2 && !isSame(data, original.data))
    throw new InvalidInputError(
      'to.mount',
      'has version 2, which would round a big integer of this secret; use version 1',
    );
  if (!(kv instanceof Kv2) && Object.keys(data ?? {}).length === 0)
    throw new InvalidInputError(
      'to.mount',
      'has version 1, which cannot store a secret without fields; use version 2',
    );
  return data;
}

async function readTarget({ kv, uuid, to, call }: SecretJob): Promise<TargetState> {
  if (uuid === undefined) return {};
  if (!(kv instanceof Kv2)) return { secret: await readLive(kv, to, call) };
  // The metadata is read before the data, so that `cas` detects every write after the data was read.
  const metadata = await unlessMissing(kv.readMetadata(to, call));
  return { metadata, secret: metadata && (await readLive(kv, to, call)) };
}

/** Returns whether anyone has written data since `before`. Only then does different data prove a conflict. */
function hasNewData(
  { kv, clock }: SecretJob,
  before: TargetState,
  { secret, metadata }: TargetState,
): boolean {
  if (!(kv instanceof Kv2)) return !isSame(secret?.data, before.secret?.data);
  const previous = before.metadata?.current_version ?? 0;
  if (metadata === undefined || metadata.current_version <= previous) return false;
  // Behind a load balancer, the data may come from a node that is further behind than the one that sent the metadata.
  if (secret !== undefined) return (secret.metadata?.version ?? 0) > previous;
  const newest = metadata.versions[metadata.current_version];
  return newest?.destroyed === true || Date.parse(newest?.deletion_time ?? '') <= clock.nowMs();
}

function stateOf({ secret, metadata }: TargetState, data: unknown): RecoveredSecret['found'] {
  if (secret !== undefined) return isSame(secret.data, data) ? 'same' : 'different';
  return metadata?.current_version ? 'deleted' : 'missing';
}

/** Returns whether an earlier run created this secret, and was interrupted before its last step. */
function isUnfinished(
  { original }: SecretJob,
  { metadata }: TargetState,
  differing: readonly Setting[],
): boolean {
  const isNew =
    metadata !== undefined &&
    metadata.current_version <= 1 &&
    metadata.created_time !== original.metadata?.created_time;
  return isNew && lifetimeOf(metadata) === undefined && differing.join() === 'delete_version_after';
}

/** Returns whether one more version could permanently remove data. */
async function dropsVersion(job: SecretJob, { metadata }: TargetState): Promise<boolean> {
  if (metadata === undefined) return false;
  // If the token may not read the engine's settings, its limit is unknown. The number of versions that it has
  // kept serves as a lower bound.
  const ofEngine = job.config?.max_versions ?? Object.keys(metadata.versions).length;
  const own = metadata.max_versions;
  const dropsAt = (limit: number): boolean =>
    Object.entries(metadata.versions).some(
      ([number, { destroyed }]) => Number(number) <= metadata.current_version + 1 - limit && !destroyed,
    );
  return dropsAt(Math.max(own, ofEngine) || 10) || (own > 0 && dropsAt(own) && (await prefersOwnLimit(job)));
}

/** From OpenBao 2.7.3, a secret's `max_versions` applies even if that of its engine is larger. */
async function prefersOwnLimit(job: SecretJob): Promise<boolean> {
  const check = addedCheck({ ...job.call, route: 'GET /sys/seal-status' });
  const read = (): Promise<Reply | undefined> => job.vault.send(check).catch(undefinedIf(mayBeBlocked));
  // The path is blocked if it fails again after the server has served another. Otherwise there was an outage.
  const reply = (await read()) ?? (await readTarget(job).then(read));
  if (reply === undefined)
    job.advise(
      "sys/seal-status is blocked, so the server's version is unknown; from OpenBao 2.7.3, a new version pushes out the oldest one (max_versions)",
    );
  const { version, commit_date } = propertiesOf(reply?.body);
  return commit_date !== undefined && compareVersions(String(version), '2.7.3') >= 0;
}

/** A gateway or a mock can also block a path with a 400, or by breaking the connection. */
function mayBeBlocked(error: unknown): boolean {
  return isBlocked(error) || isVaultError(error, 'INVALID_REQUEST') || isVaultError(error, 'NETWORK');
}

function hasOtherDeleted({ original }: SecretJob, { metadata }: TargetState): boolean {
  const newest = metadata?.versions[metadata.current_version];
  return newest?.destroyed === false && newest.created_time !== original.version?.created_time;
}

/** Sends only what differs, so that most secrets need no permission to write metadata. Returns whether it wrote. */
async function writeSettings(
  { kv, to, original, call }: SecretJob,
  { metadata }: TargetState,
  names: readonly Setting[],
): Promise<boolean> {
  const changed = differingSettings(original.metadata, metadata).filter(name => names.includes(name));
  if (!(kv instanceof Kv2) || changed.length === 0) return false;
  const values = Object.fromEntries(changed.map(name => [name, settingOf(original.metadata, name)]));
  await kv.writeMetadata(
    to,
    { ...values, metadata_cas: metadata ? metadata.current_metadata_version : 0 },
    withOptionalCas(call),
  );
  return true;
}

/**
 * Sends the stored JSON text, because parsing can change numbers. `body` only tells the client which values
 * to redact from errors.
 */
async function writeData(
  { vault, kv, mount, to: path, original, call }: SecretJob,
  { metadata }: TargetState,
): Promise<void> {
  const { text, data } = original;
  const request =
    kv instanceof Kv2
      ? {
          route: 'POST /{+kv2}/data/{+path}',
          params: { kv2: mount, path },
          body: { data },
          rawBody: bytesOf(`{"options":{"cas":${metadata?.current_version ?? 0}},"data":${text}}`),
        }
      : { route: 'POST /{+kv1}/{+path}', params: { kv1: mount, path }, body: data, rawBody: bytesOf(text) };
  try {
    await vault.send({
      ...call,
      ...request,
      headers: { 'Content-Type': 'application/json' },
      repeat: 'safe',
    });
  } catch (error) {
    // Reading the secret back shows whether the conflict was another writer, or our own attempt whose
    // response was lost.
    if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
  }
}
