import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type FlavorId, flavors, serverBinary } from './flavors.ts';
import { plainRequest } from './plain-request.ts';
import { run } from './run-command.ts';

const name = 'postgresql-database-plugin';

export interface PostgresPlugin {
  /** For the server's configuration. */
  readonly extra: string;
  /** Adds the plugin to the catalog of a server that was started with `extra`. */
  register(address: string, token: string): Promise<void>;
}

/**
 * The minimal build of Vault has no database plugins, so this builds the one for PostgreSQL from the same module, once.
 * Returns `undefined` for the other servers, which have it built in.
 */
export async function postgresPlugin(id: FlavorId): Promise<PostgresPlugin | undefined> {
  if (flavors[id].source !== 'go') return undefined;
  const folder = join(realpathSync(dirname(serverBinary(id))), 'plugins');
  const binary = join(folder, name);
  if (!existsSync(binary)) {
    mkdirSync(folder, { recursive: true });
    const partial = `${binary}.${process.pid}`;
    const source = `github.com/hashicorp/vault/plugins/database/postgresql/${name}`;
    const args = ['build', '-tags', 'minimal', '-trimpath', '-ldflags', '-s -w', '-o', partial, source];
    const { code, output } = await run('go', args, {
      cwd: fileURLToPath(new URL('./vault/', import.meta.url)),
    });
    if (code !== 0) throw new Error(`go could not build ${name}: ${output}`);
    renameSync(partial, binary);
  }
  return {
    extra: `plugin_directory = ${JSON.stringify(folder)}`,
    async register(address, token) {
      const body = { command: name, sha256: createHash('sha256').update(readFileSync(binary)).digest('hex') };
      const path = `sys/plugins/catalog/database/${name}`;
      const response = await plainRequest({ address }, 'POST', path, { token, body, timeoutMs: 60_000 });
      if (response.status >= 300)
        throw new Error(`${name} was not registered: ${JSON.stringify(response.body)}`);
    },
  };
}
