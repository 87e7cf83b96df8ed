import type { VaultClient } from '../../client.ts';
import { ResponseError } from '../../http/errors/error-from-response.ts';
import type { MountTable } from '../../sys/routes.ts';
import type { Look } from './look.ts';
import type { Seen } from './seen.ts';
import type { SurveyedMount } from './types/settings.ts';

/** 32 days: the default and the maximum of a server that sets neither. */
export const longestSeconds = 2_764_800;

/** For each type of mount whose roles or keys a survey reads: the folder that has them. */
export const folders: Readonly<Record<'auth' | 'secrets', ReadonlyMap<string, string>>> = {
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

/** Reads a table of mounts, and asks each mount whether it is there. */
export async function surveyMounts(
  vault: VaultClient,
  look: Look,
  table: 'sys/mounts' | 'sys/auth',
): Promise<Seen<readonly SurveyedMount[]>> {
  const listed = await look.read(vault, table, (mounts: MountTable) =>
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
  const asked = listed.value.map(async mount => ({ ...mount, answers: await answers(vault, look, mount) }));
  return { value: await Promise.all(asked) };
}

/**
 * Asks for help on a path of the mount, which any token may do and which reads no data. The table cannot tell: its
 * `running_plugin_version` is stored, and is also empty for some plugins that run.
 */
async function answers(vault: VaultClient, look: Look, mount: SurveyedMount): Promise<Seen<boolean>> {
  if (/^(?:ns_)?(?:system|token|identity|cubbyhole)$/.test(mount.type)) return { value: true };
  const path = `${mount.path}survey`;
  const request = { route: 'GET /{+path}', params: { path: look.namespace + path }, query: { help: 1 } };
  return await look.see(vault, path, async call => {
    try {
      await vault.send({ ...call, ...request });
      return true;
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error;
      const said = error.errors.join();
      if (/unsupported (?:path|operation)/.test(said)) return true;
      if (/backend is nil/.test(said) || error.status === 500) return false;
      throw error;
    }
  });
}

/** `generic` is the old name of `kv`. */
export function isKv({ type }: SurveyedMount): boolean {
  return type === 'kv' || type === 'generic';
}
