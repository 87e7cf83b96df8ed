import type { VaultClient } from '../../client.ts';
import { ResponseError } from '../../http/errors/error-from-response.ts';
import type { MountTable } from '../../sys/routes.ts';
import type { Seen } from './seen.ts';
import type { SurveyReader } from './survey-reader.ts';
import type { SurveyedMount } from './types/settings.ts';

/** The default and maximum lease TTL of a server that configures neither: 32 days. */
export const defaultMaxTtlSeconds = 2_764_800;

/** For each mount type whose roles or keys a survey reads, the path below the mount that lists them. */
export const listPaths: Readonly<Record<'auth' | 'secrets', ReadonlyMap<string, string>>> = {
  auth: new Map([
    ['approle', 'role'],
    ['kubernetes', 'role'],
    ['jwt', 'role'],
    ['oidc', 'role'],
    ['cert', 'certs'],
  ]),
  secrets: new Map([
    ['transit', 'keys'],
    ['pki', 'roles'],
  ]),
};

/** Reads a mount table, and probes each mount to see whether its plugin responds. */
export async function surveyMounts(
  vault: VaultClient,
  reader: SurveyReader,
  table: 'sys/mounts' | 'sys/auth',
): Promise<Seen<readonly SurveyedMount[]>> {
  const listed = await reader.read(vault, table, (mounts: MountTable) =>
    Object.entries(mounts).map(([path, { type, accessor, config, options, running_sha256 }]) => ({
      path: table === 'sys/auth' ? `auth/${path}` : path,
      type,
      accessor,
      config: { ...config },
      version: options?.['version'],
      external: Boolean(running_sha256),
    })),
  );
  if (listed.unseen !== undefined) return listed;
  const probed = listed.value.map(async mount => ({
    ...mount,
    answers: await probeMount(vault, reader, mount),
  }));
  return { value: await Promise.all(probed) };
}

/**
 * Probes a mount with a path help request, which any token may send and which reads no data. The mount table
 * does not show whether a plugin is running: `running_plugin_version` is a stored value, and is also empty
 * for some running plugins.
 */
async function probeMount(
  vault: VaultClient,
  reader: SurveyReader,
  mount: SurveyedMount,
): Promise<Seen<boolean>> {
  if (/^(?:ns_)?(?:system|token|identity|cubbyhole)$/.test(mount.type)) return { value: true };
  const path = `${mount.path}survey`;
  const request = { route: 'GET /{+path}', params: { path: reader.namespace + path }, query: { help: 1 } };
  return await reader.attempt(vault, path, async call => {
    try {
      await vault.send({ ...call, ...request });
      return true;
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error;
      const message = error.errors.join();
      if (/unsupported (?:path|operation)/.test(message)) return true;
      if (/backend is nil/.test(message) || error.status === 500) return false;
      throw error;
    }
  });
}

/** `generic` is the old name of `kv`. */
export function isKv({ type }: SurveyedMount): boolean {
  return type === 'kv' || type === 'generic';
}
