import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Facts } from '../wire/flavor.ts';
import type { LauncherIo } from './launcher-io.ts';
import { type ServerOptions, serverEnv } from './server-options.ts';

function tokenFile({ env }: LauncherIo): string {
  return join(env['HOME'] ?? homedir(), '.vault-token');
}

/** The token that the CLI sends: the one of the environment, or the stored one. */
export function storedToken(facts: Facts, io: LauncherIo): string | undefined {
  const file = tokenFile(io);
  return serverEnv(facts, io, 'TOKEN') ?? (existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined);
}

/** Writes the token to the file where the CLI looks for it. */
export function storeToken(token: string, flags: ServerOptions['flags'], io: LauncherIo): void {
  if (flags.get('dev-no-store-token') === 'true') return;
  try {
    writeFileSync(tokenFile(io), token, { mode: 0o600 });
  } catch {
    // The server ignores this error too, and the token is printed anyway.
  }
}
