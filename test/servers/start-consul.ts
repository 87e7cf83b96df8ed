import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serversFolder } from './flavors.ts';
import { freePort } from './free-port.ts';
import { condaCreate } from './install-from-conda.ts';
import { createDoomedFolder, removeDoomedFolder } from './reaper.ts';
import { waitUntil } from './wait-until.ts';

const version = '1.7.3';

/** Starts a Consul that keeps its data in memory, listens on loopback only, and does not look for updates. */
export async function startConsul(): Promise<AsyncDisposable & { readonly address: string }> {
  const prefix = join(serversFolder, `consul-${version}`);
  const binary = join(prefix, 'bin', 'consul');
  if (!existsSync(binary)) await condaCreate(prefix, 'consul', version);
  const folder = createDoomedFolder();
  const [http, server, serf_lan] = [await freePort(), await freePort(), await freePort()];
  const config = join(folder, 'consul.json');
  writeFileSync(
    config,
    JSON.stringify({
      node_name: 'consul',
      bind_addr: '127.0.0.1',
      client_addr: '127.0.0.1',
      disable_update_check: true,
      ports: { http, server, serf_lan, serf_wan: -1, dns: -1, grpc: -1 },
    }),
  );
  const child = spawn(binary, ['agent', '-dev', `-config-file=${config}`], { env: {}, stdio: 'ignore' });
  const ended = once(child, 'exit');
  const address = `127.0.0.1:${http}`;
  // Vault's lock needs a session, and a session needs this health check.
  await waitUntil('Consul is healthy', async () =>
    (await (await fetch(`http://${address}/v1/health/node/consul`)).text()).includes('passing'),
  );
  return {
    address,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await ended;
      removeDoomedFolder(folder);
    },
  };
}
