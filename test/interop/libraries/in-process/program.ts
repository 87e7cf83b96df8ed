/** Runs the service beside one library, in a process of its own. The last line of its output is what the library saw. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import type { VaultClient } from '../../../../src/index.ts';
import type { Login } from '../service.ts';
import { handlers, mocks } from './mocks.ts';
import { type Observed, observers } from './observers.ts';

export interface Job {
  readonly library: string;
  /** `first`: the library starts before the package is imported. `later`: after the clients have connected. */
  readonly mode: 'first' | 'later' | 'mocked';
  readonly origins: readonly string[];
  readonly ca: string;
  readonly login: Login;
}

const { library, mode, origins, ca, login }: Job = JSON.parse(process.env['JOB'] ?? '');

async function newClients(): Promise<readonly VaultClient[]> {
  const { VaultClient } = await import('../../../../src/index.ts');
  return origins.map(
    address => new VaultClient({ address, ...(address.startsWith('https') && { tls: { ca } }) }),
  );
}

/** Leaves a connection of each kind open: streams have their own. */
async function reachServer(vault: VaultClient): Promise<void> {
  assert.equal((await vault.sys.leader()).ha_enabled, false);
  await download(vault, 'sys/leader');
}

async function download(vault: VaultClient, path: string): Promise<unknown> {
  const { stream } = await vault.send({ route: `GET /${path}`, expect: 'stream' });
  return await json(stream as AsyncIterable<Uint8Array>);
}

async function runService(vault: VaultClient, path: string): Promise<void> {
  const { startService } = await import('../service.ts');
  await using service = await startService(vault, login, { path, intervalMs: 600_000 });
  for (const count of [1, 2]) {
    assert.equal(await service.write(count), count);
    assert.deepEqual(await Promise.all([service.read(), service.readCached()]), [count, count]);
    await service.poll();
  }
  assert.deepEqual([service.changes, service.watchErrors], [[1, 2], []]);

  // Streams take another path through the transport.
  const rawBody = () => Readable.from(['{"data":', '{"count":3}}'].map(part => Buffer.from(part)));
  await service.session.vault.send({ route: `POST /secret/data/${path}`, rawBody });
  assert.match(JSON.stringify(await download(service.session.vault, `secret/data/${path}`)), /"count":3/);
}

async function queryCloud(): Promise<void> {
  const { requestProvider } = await import('../../../../src/node/logins/provider-request.ts');
  const headers = { 'x-vault-token': 'in-place-of-a-header-for-a-cloud' };
  await requestProvider('test', {
    url: `${origins[0]}/v1/sys/init`,
    headers,
    signal: new AbortController().signal,
  });
}

async function observed(): Promise<Observed> {
  const connected = mode === 'later' ? await newClients() : undefined;
  for (const vault of connected ?? []) await reachServer(vault);
  const observe = await observers[library]!(origins);
  return await observe(async () => {
    for (const vault of connected ?? (await newClients())) await runService(vault, crypto.randomUUID());
    await queryCloud();
  });
}

async function mocked(): Promise<Observed> {
  const requests: string[] = [];
  for (const vault of await newClients()) {
    await reachServer(vault);
    const calls = new Set<string>();
    const stop = await mocks[library]!(vault.nodes[0]!, handlers(calls));
    await runService(vault, 'counter');
    // A request without a handler fails soon.
    await assert.rejects(vault.read('unknown'), ({ attempts }) => attempts <= 4);
    const client = vault.withToken('mocked');
    await client.withNamespace('team').secrets('secret').write('counter', { count: 4 });
    // A write that has reached a handler is not retried.
    await assert.rejects(client.write('hangs', {}, { timeoutMs: 500 }), { code: 'TIMEOUT', unsent: false });
    stop();
    await reachServer(vault);
    requests.push(...calls);
  }
  return { requests };
}

console.log(JSON.stringify(await (mode === 'mocked' ? mocked() : observed())));
