/**
 * Starts an OpenBao dev server, waits for it, and stops it. For Vault, spawn `vault` instead.
 * `-dev-no-store-token` keeps the server from overwriting your `~/.vault-token`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { VaultClient } from '@org/vault-lifecycle';

const probe = createServer().listen(0, '127.0.0.1'); // finds a free port
await once(probe, 'listening');
const host = `127.0.0.1:${(probe.address() as AddressInfo).port}`;
await once(probe.close(), 'close');

const flags = ['-dev', '-dev-no-store-token', '-dev-root-token-id=root'];
const server = spawn('bao', ['server', ...flags, `-dev-listen-address=${host}`], {
  stdio: 'ignore',
});
const closed = once(server, 'close');
try {
  const client = new VaultClient({ address: `http://${host}`, token: 'root' });
  const deadline = Date.now() + 60_000;
  while (!(await client.read('secret/config').catch(() => false))) {
    if (server.exitCode !== null || Date.now() > deadline) throw new Error('the server did not start');
    await sleep(100);
  }
  await client.kv('secret').write('app', { mode: 'test' }); // your tests
} finally {
  server.kill();
  await closed;
}
