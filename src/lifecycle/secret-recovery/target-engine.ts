import type { Clock } from '../../core/clock.ts';
import type { Envelope } from '../../core/envelope.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { isBlocked, undefinedIf } from '../../http/ignore-failure.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import { openFolder } from '../../secrets/folders/open-folder.ts';
import { Kv1 } from '../../secrets/kv/kv1.ts';
import { Kv2 } from '../../secrets/kv/kv2.ts';
import type { Kv2Config } from '../../secrets/routes.ts';
import { MountsApi } from '../../sys/mounts.ts';
import type { SnapshotMount } from '../snapshot-reader/snapshot-types.ts';
import { differingSettings } from './settings.ts';
import { untilVisible } from './until-visible.ts';

export interface TargetEngine {
  readonly vault: Requester;
  readonly clock: Clock;
  readonly mount: string;
  readonly kv: Kv1 | Kv2;
  /** `undefined` if nothing is mounted there. */
  readonly uuid: string | undefined;
  /** `undefined` for KV 1, and if the token may not read it. */
  readonly config: Kv2Config | undefined;
  readonly call: CallOptions;
}

type TargetLocation = Pick<TargetEngine, 'vault' | 'clock' | 'mount' | 'call'>;

/** @param isChosen - Whether the caller named the mount of the target. */
export async function findEngine(
  location: TargetLocation,
  original: SnapshotMount,
  isChosen: boolean,
): Promise<TargetEngine> {
  const { vault, mount, call } = location;
  const option = isChosen ? 'to.' : '';
  try {
    const { kv, uuid } = await openFolder(vault, { mount }, call, option);
    return {
      ...location,
      kv,
      uuid,
      config: kv instanceof Kv2 ? await kv.readConfig(call).catch(undefinedIf(isBlocked)) : undefined,
    };
  } catch (error) {
    // Servers send the same response for a missing engine as for one that the token may not use.
    unlessDenied(error);
    const mounts = await new MountsApi(vault).list(call).catch(undefinedIf(isBlocked));
    if (mounts === undefined || mount in mounts) throw error;
    for (const [path, { uuid }] of Object.entries(mounts)) {
      if (uuid === original.uuid && !isChosen)
        throw new InvalidInputError('mount', `was moved to ${path}; name the target in "to.mount"`);
      if (path.startsWith(mount) || mount.startsWith(path))
        throw new InvalidInputError(
          `${option}mount`,
          `overlaps the engine at ${path}; name another in "to.mount"`,
        );
    }
    const kv = original.options?.['version'] === '2' ? new Kv2(vault, mount) : new Kv1(vault, mount);
    return { ...location, kv, uuid: undefined, config: undefined };
  }
}

/**
 * Throws unless the client is in the snapshot's cluster and namespace. The uuid of `sys/` identifies both.
 */
export async function checkSameClusterAndNamespace(
  { vault, call }: TargetLocation,
  systemUuid: string | undefined,
): Promise<void> {
  const route = 'GET /sys/internal/ui/mounts/{+mount}';
  const response = await vault
    .send({ ...call, route, params: { mount: 'sys' }, needs: ['data.uuid'] })
    .catch(unlessDenied);
  if (response && (response.body as Envelope<SnapshotMount>).data.uuid === systemUuid) return;
  throw new VaultError(
    'CLUSTER_MISMATCH',
    `recoverSecrets: the snapshot ${response ? 'is' : 'may be'} of another cluster or namespace than the client; nothing was written. To write there, pass "to"`,
  );
}

/** Enables the engine with the settings that it has in the snapshot. */
export async function enableEngine(
  location: TargetLocation,
  original: SnapshotMount,
  config: Kv2Config | undefined,
): Promise<TargetEngine> {
  const { vault, mount, call } = location;
  const { description, options, local, seal_wrap } = original;
  await new MountsApi(vault).enable(
    mount,
    { type: 'kv', description, options: options ?? undefined, local, seal_wrap },
    call,
  );
  // A standby rejects writes to an engine that it does not know yet.
  const find = (): Promise<TargetEngine> => findEngine(location, original, true);
  const enabled = await untilVisible(
    location,
    () => find().catch(unlessDenied),
    found => found?.uuid !== undefined,
  );
  if (config === undefined) return enabled as TargetEngine;
  await new Kv2(vault, mount).writeConfig(config, call);
  return await untilVisible(location, find, found => hasSettings(found, config));
}

function hasSettings({ uuid, config }: TargetEngine, expected: Kv2Config): boolean {
  return uuid !== undefined && (config === undefined || differingSettings(expected, config).length === 0);
}

function unlessDenied(error: unknown): undefined {
  if (!isVaultError(error, 'PERMISSION_DENIED')) throw error;
}
