// The throughput of the adapters of the fake: npx tsx bench/fake-adapters.ts
// Loopback is measured in turn with a node:http server that responds with the same bytes and does nothing else: it reads no
// body and inspects no header. Client and server share one process and one thread, as they do in a test.
import { Agent, createServer, type RequestOptions, request } from 'node:http';
import { type AddressInfo, createServer as createPort } from 'node:net';
import { serveConnection } from '../src/testing/http1/index.ts';
import { createFakeVault, type FakeVault } from '../src/testing/index.ts';

const rounds = 15;
const perRound = 1500;
const parallel = 8;

function send(url: string, options: RequestOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    request(url, options, response => {
      response.on('error', reject);
      response.on('end', resolve);
      response.resume();
    })
      .on('error', reject)
      .end();
  });
}

async function perSecond(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  let left = perRound;
  const lane = async (): Promise<void> => {
    while (left-- > 0) await work();
  };
  await Promise.all(Array.from({ length: parallel }, lane));
  return perRound / ((performance.now() - start) / 1000);
}

const headers = { 'X-Vault-Token': 'root' };
const path = '/v1/secret/data/app';

/** A fake with a secret in it, with or without an audit device. */
async function createVault(audited: boolean): Promise<FakeVault> {
  const fake = createFakeVault({ rootToken: 'root', flavor: 'vault-1.21' });
  if (audited) {
    const body = '{"type":"file","options":{"file_path":"discard"}}';
    const enabled = await fake.fetch('/v1/sys/audit/file', { method: 'PUT', headers, body });
    if (enabled.status !== 204) throw new Error('the audit device was not enabled');
  }
  fake.seed({ kv: { 'secret/app': { password: 'correct horse' } } });
  return fake;
}

const vault = await createVault(true);
const silent = await createVault(false);
const body = Buffer.from(await (await vault.fetch(path, { headers })).arrayBuffer());
const { url, close } = await vault.listen();
const { url: silentUrl, close: closeSilent } = await silent.listen();
const plain = createServer((_request, response) => {
  response.setHeader('Cache-Control', 'no-store');
  response.setHeader('Content-Type', 'application/json');
  response.setHeader('Strict-Transport-Security', 'max-age=31536000; includeSubDomains');
  response.end(body);
});
await new Promise<void>(resolve => plain.listen(0, '127.0.0.1', () => resolve()));
const plainUrl = `http://127.0.0.1:${(plain.address() as AddressInfo).port}`;
// the port alone, with the same constant behind it
const constant = {
  status: 200,
  headers: [
    ['Cache-Control', 'no-store'],
    ['Content-Type', 'application/json'],
    ['Strict-Transport-Security', 'max-age=31536000; includeSubDomains'],
  ] as const,
  body,
};
const bare = createPort({ allowHalfOpen: true, noDelay: true }, socket => {
  serveConnection(socket, {
    limits: { headBytes: 1_048_576, bodyBytes: () => 1_048_576 },
    exchange: async () => ({ kind: 'response', response: constant }),
    brokenBody: () => constant,
    reset: () => socket.destroy(),
    lingerMs: 500,
  });
});
await new Promise<void>(resolve => bare.listen(0, '127.0.0.1', () => resolve()));
const bareUrl = `http://127.0.0.1:${(bare.address() as AddressInfo).port}`;
const inMemory = vault.agent({ keepAlive: true });
const sockets = new Agent({ keepAlive: true });

const adapters: Readonly<Record<string, () => Promise<unknown>>> = {
  'fetch, audited KV read': async () => (await vault.fetch(path, { headers })).arrayBuffer(),
  'transport, audited KV read': async () =>
    (
      await vault.transport({
        origin: url,
        method: 'GET',
        path,
        headers,
        body: undefined,
        signal: undefined,
      } as never)
    ).text(),
  'Agent, audited KV read': () => send(url + path, { agent: inMemory, headers }),
  'listen, KV read, no audit device': () => send(silentUrl + path, { agent: sockets, headers }),
  'listen, audited KV read': () => send(url + path, { agent: sockets, headers }),
  'own HTTP, a constant': () => send(bareUrl + path, { agent: sockets, headers }),
  'node:http, a constant': () => send(plainUrl + path, { agent: sockets, headers }),
  'listen, sys/seal-status': () => send(`${url}/v1/sys/seal-status`, { agent: sockets }),
};
const results = new Map<string, number[]>(Object.keys(adapters).map(name => [name, []]));
for (let round = 0; round < rounds; round++) {
  for (const [name, work] of Object.entries(adapters)) results.get(name)?.push(await perSecond(work));
  if (vault.audit.lines().length < perRound * 2) throw new Error('the reads were not audited');
  for (const fake of [vault, silent]) {
    fake.requests.clear();
    fake.audit.clear();
  }
}
const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
for (const [name, values] of results)
  console.log(`${name.padEnd(34)} ${Math.round(median(values)).toLocaleString('en')} req/s`);
const part = (name: string): number => {
  const plainRates = results.get('node:http, a constant') ?? [];
  return median((results.get(name) ?? []).map((value, index) => value / (plainRates[index] ?? value)));
};
const share = (name: string): string => `${(part(name) * 100).toFixed(0)} %`;
console.log(`of node:http with a constant, ${parallel} requests at a time, median of ${rounds} rounds:`);
console.log(`  ${share('own HTTP, a constant')} own HTTP with the same constant`);
console.log(`  ${share('listen, sys/seal-status')} the cheapest response of the fake`);
console.log(`  ${share('listen, KV read, no audit device')} a KV read without an audit device`);
console.log(`  ${share('listen, audited KV read')} an audited KV read`);
inMemory.destroy();
sockets.destroy();
plain.close();
bare.close();
await close();
await closeSilent();
