import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { warn } from '../../core/warn.ts';
import type { CredentialSource } from '../../session/methods/credential-source.ts';
import { type CredentialFileOptions, watchedCredential } from '../files/watched-credential.ts';

/**
 * Returns a source for `~/.vault-token`. On Windows that can be two files: the CLIs write under `HOME` in a shell
 * that sets it, and otherwise into the user's profile.
 */
export function homeTokenFile(options: CredentialFileOptions): CredentialSource {
  // Elsewhere `homedir` already follows `HOME`, and Deno would need another permission to read it.
  const homePath = join((process.platform === 'win32' && process.env['HOME']) || homedir(), '.vault-token');
  const profilePath = join(homedir(), '.vault-token');
  const home = watchedCredential('token', homePath, options);
  if (homePath === profilePath) return home;
  const profile = watchedCredential('token', profilePath, options);
  const find = async (): Promise<CredentialSource | undefined> => {
    if (!(await exists(profilePath))) return (await exists(homePath)) ? home : undefined;
    const [used, other] = await Promise.all([profile, home].map(source => source.read().catch(() => {})));
    if (other !== undefined && other !== used)
      warn(
        `tokenFile() reads ${profilePath}, but the CLIs of this shell use another token in ${homePath}; pass the path that you mean`,
        'CREDENTIALS',
      );
    return profile;
  };
  let found: CredentialSource | undefined;
  return {
    async read(context) {
      // A running program must not switch to another login.
      const candidate = found ?? (await find());
      found ??= candidate;
      return await (found ?? home).read(context);
    },
    watch(changed) {
      const stops = [home, profile].map(source => source.watch?.(changed));
      return () => {
        for (const stop of stops) stop?.();
      };
    },
    accepted: async () => await found?.accepted?.(),
  };
}

function exists(path: string): Promise<boolean> {
  return stat(path).then(Boolean, () => false);
}
