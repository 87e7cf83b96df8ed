import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type Clock, systemClock } from '../../../../../src/core/clock.ts';
import { kubernetesKeyStore } from '../../../../../src/node/keys/index.ts';
import { createCertificateAuthority } from '../../../../servers/certificate-authority.ts';
import { failure } from '../../../../support/failure.ts';
import { loopback } from '../../loopback.ts';
import { keyStoreSuite, keysOf } from './suite.ts';

type Reply = readonly [status: number, body: object | string];
/** Sits between the store and the server. Returning `undefined` breaks the connection. */
type Fault = (verb: string, serve: () => Reply, body: string) => Reply | undefined;

const authority = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = authority.issue();
const clock: Clock = { ...systemClock, schedule: (_, callback) => systemClock.schedule(0, callback) };
const errorReply = (status: number, fields = {}): Reply => [status, { kind: 'Status', ...fields }];

/**
 * An API server that holds one secret. A token lists its allowed verbs. `test/e2e/long/kubernetes.test.ts` uses a real
 * one.
 */
async function standIn(fault: Fault = (_, serve) => serve()) {
  let secret: object | undefined;
  const { origin: address } = await loopback(
    async (request, response) => {
      const {
        method = '',
        url = '',
        headers: { authorization = '' },
      } = request;
      const verb = method === 'POST' ? 'create' : method.toLowerCase();
      const body = await text(request);
      const serve = (): Reply => {
        if (!authorization.startsWith('Bearer may:')) return errorReply(401);
        if (!authorization.includes(verb) || !url.startsWith('/api/v1/namespaces/ops/secrets'))
          return errorReply(403);
        if (verb === 'create' && secret) return errorReply(409);
        if (url.endsWith('?dryRun=All')) return [201, body];
        if (verb !== 'get') secret = { ...secret, ...JSON.parse(body) };
        return secret ? [200, secret] : errorReply(404, { details: { kind: 'secrets', name: 'keys' } });
      };
      const [status, reply] = fault(verb, serve, body) ?? [];
      if (status === undefined) response.destroy();
      else response.writeHead(status).end(typeof reply === 'string' ? reply : JSON.stringify(reply));
    },
    { tls: { cert, key } },
  );
  const options = { address, namespace: 'ops', tls: { ca: authority.caPem }, token: 'may:get,create', clock };
  return {
    options,
    store: kubernetesKeyStore('keys', options),
    allowing: async (...verbs: string[]) => ({ ...options, token: `may:${verbs}` }),
    async create(data: object) {
      secret = { kind: 'Secret', data };
    },
  };
}

keyStoreSuite(standIn);

it.each<[string, string, Reply | undefined]>([
  ['the 404 of a gateway', 'PROTOCOL', [404, 'not found']],
  ['a 404 for another resource', 'NOT_FOUND', errorReply(404, { details: {} })],
  ['a login page', 'PROTOCOL', [200, '<html>']],
  ['a redirect', 'PROTOCOL', [302, '']],
  ['a persistent 429', 'RATE_LIMITED', errorReply(429)],
  ['a persistent 500', 'SERVER_ERROR', errorReply(500)],
  ['a broken connection', 'NETWORK', undefined],
])('kubernetesKeyStore load() does not treat %s as "no keys"', async (_, code, reply) => {
  expect((await failure((await standIn(() => reply)).store.load())).code).toBe(code);
});

it('kubernetesKeyStore save() retries after a 503 and a lost response', async () => {
  let creates = 0;
  const { store } = await standIn((verb, serve) => {
    if (verb !== 'create' || ++creates > 2) return serve();
    return creates === 1 ? errorReply(503) : void serve();
  });
  await store.save(keysOf(1));
  expect([creates, await store.load()]).toEqual([3, keysOf(1)]);
});

it('kubernetesKeyStore retries each write after a 409 Conflict on a resource quota', async () => {
  let writes = 0;
  const conflict = errorReply(409, { reason: 'Conflict', details: { kind: 'resourcequotas' } });
  const { allowing } = await standIn((verb, serve) => (verb !== 'get' && ++writes % 2 ? conflict : serve()));
  const store = kubernetesKeyStore('keys', await allowing('get', 'create', 'patch'));
  await store.prepare();
  await store.save(keysOf(1));
  await store.saveMark?.({ clusterId: 'one', seal: 'shamir', shares: 3, threshold: 2 });
  expect([writes, await store.load()]).toEqual([6, keysOf(1)]);
});

it('kubernetesKeyStore save() fails if the keys cannot be read back', async () => {
  const { store } = await standIn((verb, serve, body) => (verb === 'create' ? [201, body] : serve()));
  expect((await failure(store.save(keysOf(1)))).code).toBe('KEYS_NOT_HANDED_OVER');
});

it("kubernetesKeyStore quotes the API server's admission error in prepare(), but not in save(), where it could contain keys", async () => {
  const { store } = await standIn((verb, serve, message) =>
    verb === 'create' ? errorReply(422, { message }) : serve(),
  );
  await expect(store.prepare()).rejects.toThrow('"keys.json"');
  expect(inspect(await failure(store.save(keysOf(1))))).not.toContain('keys.json');
});

it('kubernetesKeyStore prepare() aborts with its signal', async () => {
  const stop = new AbortController();
  const { store } = await standIn(() => void stop.abort());
  expect((await failure(store.prepare({ signal: stop.signal }))).code).toBe('ABORTED');
});

it('kubernetesKeyStore uses the in-cluster configuration, and picks up a rotated token', async () => {
  const { address } = (await standIn()).options;
  const serviceAccountFolder = mkdtempSync(join(tmpdir(), 'pod-'));
  onTestFinished(() => rmSync(serviceAccountFolder, { recursive: true }));
  for (const [name, content] of Object.entries({ namespace: 'ops', 'ca.crt': authority.caPem, token: 'old' }))
    writeFileSync(join(serviceAccountFolder, name), content);
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '');
  expect(() => kubernetesKeyStore('keys', { serviceAccountFolder })).toThrow('does not run in a pod');
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1');
  vi.stubEnv('KUBERNETES_SERVICE_PORT', new URL(address).port);
  const store = kubernetesKeyStore('keys', { serviceAccountFolder });
  expect(store.name).toBe(`${address} secret ops/keys`);
  expect((await failure(store.load())).code).toBe('CREDENTIALS_REJECTED');
  writeFileSync(join(serviceAccountFolder, 'token'), 'may:get\n');
  expect(await store.load()).toBeUndefined();
  expect(() => kubernetesKeyStore('keys', { serviceAccountFolder, address })).toThrow('token: is missing');
});

it('kubernetesKeyStore rejects invalid names and options synchronously', async () => {
  const { options } = await standIn();
  for (const name of ['', 'Keys', 'a/b', '..', 'a'.repeat(254)])
    expect(() => kubernetesKeyStore(name, options)).toThrow('name: must be a Kubernetes name');
  const address = options.address.replace('https', 'http');
  const wrong = { address, namespace: undefined, token: 'two\nlines', timeoutMs: 0, planOnly: true };
  for (const [name, value] of Object.entries(wrong))
    expect(() => kubernetesKeyStore('keys', { ...options, [name]: value })).toThrow(`${name}: `);
  // In a pod, either would put the keys into the pod's own namespace.
  expect(() => kubernetesKeyStore('keys', { ...options, nameSpace: 'safe' } as never)).toThrow(
    'nameSpace: is not an option',
  );
  expect(() => kubernetesKeyStore('keys', 'safe' as never)).toThrow('options: must be an object');
});
