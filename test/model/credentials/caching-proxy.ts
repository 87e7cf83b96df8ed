import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serverBinary } from '../../servers/flavors.ts';
import { type ServerCluster, waitUntil } from '../../servers/index.ts';

/** Starts `vault proxy` or `bao proxy` with a cache, in front of one node. */
export async function startCachingProxy(
  { flavor, folder }: ServerCluster,
  node: string,
): Promise<AsyncDisposable & { readonly address: string }> {
  const socket = join(folder, 'proxy.sock');
  const config = join(folder, 'proxy.hcl');
  const listener = `listener "unix" {\n address = "${socket}"\n tls_disable = true\n}`;
  writeFileSync(config, `vault { address = "${node}" }\ncache {}\n${listener}\n`);
  const child = spawn(serverBinary(flavor.id), ['proxy', `-config=${config}`], {
    env: { HOME: folder },
    stdio: 'ignore',
  });
  const ended = once(child, 'exit');
  await waitUntil('the proxy listens', () => existsSync(socket));
  return {
    address: `unix://${socket}`,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
