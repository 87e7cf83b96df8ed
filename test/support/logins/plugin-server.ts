import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { VaultClient } from '../../../src/client.ts';
import { type FlavorId, initAndUnseal, startCluster } from '../../servers/index.ts';
import { run } from '../../servers/run-command.ts';

export const authPlugins = ['aws', 'github', 'kubernetes', 'ldap', 'okta', 'radius'] as const;
export type AuthPlugin = (typeof authPlugins)[number];

export interface PluginServer extends AsyncDisposable {
  readonly vault: VaultClient;
  readonly root: VaultClient;
}

/** The Vault 1.21.0 of the tests is a minimal build. This is the nearest version that is available with every plugin. */
export const fullVault: FlavorId = 'vault-1.21.2';

const folder = fileURLToPath(new URL('../../../.servers/auth-plugins', import.meta.url));

/**
 * Starts an unsealed server that can mount auth methods which it does not have built in. They are those of Vault 1.21.0,
 * built with Go at their first use, and like Vault they stay on this machine.
 *
 * @param env - `NAME=value`, for the processes of the plugins.
 */
export async function startWithPlugins(
  flavor: FlavorId,
  plugins: readonly AuthPlugin[],
  env: readonly string[] = [],
): Promise<PluginServer> {
  for (const name of plugins) await buildPlugin(name);
  const extra = `plugin_directory = ${JSON.stringify(realpathSync(folder))}`;
  const cluster = await startCluster({ flavor, storage: 'inmem', extra });
  const vault = new VaultClient({ address: cluster.first.address });
  const root = vault.withToken((await initAndUnseal(cluster)).rootToken);
  for (const command of plugins) {
    const sha256 = createHash('sha256')
      .update(readFileSync(join(folder, command)))
      .digest('hex');
    await root.write(`sys/plugins/catalog/auth/${command}`, {
      command,
      sha256,
      env: ['AWS_EC2_METADATA_DISABLED=true', ...env],
    });
  }
  // Sealing ends the processes of the plugins, which would outlive a killed server.
  return { vault, root, [Symbol.asyncDispose]: () => root.sys.seal().finally(() => cluster.stop()) };
}

export async function buildPlugin(name: AuthPlugin): Promise<void> {
  const binary = join(folder, name);
  if (existsSync(binary)) return;
  mkdirSync(folder, { recursive: true });
  const source =
    name === 'kubernetes'
      ? 'github.com/hashicorp/vault-plugin-auth-kubernetes/cmd/vault-plugin-auth-kubernetes'
      : `github.com/hashicorp/vault/builtin/credential/${name}/cmd/${name}`;
  const partial = `${binary}.${process.pid}`;
  const cwd = fileURLToPath(new URL('../../servers/vault/', import.meta.url));
  const flags = ['-tags', 'minimal', '-trimpath', '-ldflags', '-s -w'];
  const { code, output } = await run('go', ['build', ...flags, '-o', partial, source], { cwd });
  if (code !== 0) throw new Error(`go could not build the plugin ${name}: ${output}`);
  renameSync(partial, binary);
}
