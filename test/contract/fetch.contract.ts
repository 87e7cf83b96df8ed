import { beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { fetchTransport } from '../../src/http/fetch-transport.ts';
import { verifySnapshot } from '../../src/raft/archive/index.ts';
import { failure, messageLike, responseError } from './errors.ts';
import { type ReadySubject, sharedCluster, unique } from './shared.ts';
import type { SubjectNode } from './target.ts';

let subject: ReadySubject;
let vault: VaultClient;
let active: SubjectNode;
let mount: string;
beforeAll(async () => {
  subject = await sharedCluster();
  active = await subject.active();
  const transport = fetchTransport(subject.fetch);
  vault = subject.connect({ token: subject.rootToken, transport }).withNode(active.address);
  mount = unique('kv2');
  await vault.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
});

describe('a client with fetchTransport', () => {
  it('reads, writes, lists and deletes', async () => {
    const kv = vault.kv(mount);
    await kv.write('a/ü b', { word: 'canary-by-fetch' });
    expect((await kv.read('a/ü b')).data).toEqual({ word: 'canary-by-fetch' });
    await kv.patch('a/ü b', { more: 1 });
    expect(await kv.list('a')).toEqual(['ü b']);
    await kv.delete('a/ü b');
    expect((await kv.read('a/ü b')).data).toBeNull();
    expect(await vault.sys.health()).toMatchObject({ state: 'active', status: 200 });
  });

  it("opts each request out of the host's cache, without the field that some hosts reject", async () => {
    const inits: object[] = [];
    const transport = fetchTransport((url, init = {}) => {
      inits.push(init);
      return subject.fetch(url, init);
    });
    const kv = subject.connect({ token: subject.rootToken, transport }).withNode(active.address).kv(mount);
    await kv.write('uncached', { n: 1 });
    await kv.get('uncached');
    expect(inits.length).toBeGreaterThanOrEqual(2);
    for (const init of inits)
      expect([Object(init).next, 'cache' in init]).toEqual([{ revalidate: 0, internal: true }, false]);
  });

  it('throws NOT_FOUND, PERMISSION_DENIED, ABORTED, and a retryable error for an unreachable node', async () => {
    const nothing = await responseError('NOT_FOUND', vault.kv(mount).read('nothing'));
    expect(nothing.message).toMatch(messageLike('GET /{+kv2}/data/{+path}: 404 no such secret or version'));
    await responseError(
      'PERMISSION_DENIED',
      vault.withToken('canary-unknown-token').kv(mount).read('nothing'),
    );
    const aborted = await failure(vault.sys.mounts.list({ signal: AbortSignal.abort() }));
    expect(aborted).toMatchObject({ code: 'ABORTED', unsent: true });
    const unreachable = subject.connect({
      address: 'http://127.0.0.1:9',
      nodes: [],
      transport: fetchTransport(subject.fetch),
      retry: { attempts: 1 },
    });
    const error = await failure(unreachable.sys.sealStatus());
    expect(error).toMatchObject({ name: 'RequestFailedError', retryable: true });
  });

  it('follows a redirect to a known node, with method, body and token', async () => {
    const [standby] = await subject.standbys();
    const redirects: string[] = [];
    const through = subject
      .connect({
        token: subject.rootToken,
        transport: fetchTransport(subject.fetch),
        onEvent: event => {
          if (event.type === 'redirect') redirects.push(event.to);
        },
      })
      .withNode(standby?.address ?? '');
    const name = unique('policy');
    const policy = 'path "a" { capabilities = ["read"] }';
    await through.request('POST /sys/policies/acl/{+name}', {
      params: { name },
      body: { policy },
      headers: { 'X-Vault-No-Request-Forwarding': 'true' },
    });
    expect(redirects).toEqual([active.address]);
    expect((await vault.sys.policies.read(name)).policy).toBe(policy);
  });

  it('downloads an intact snapshot, and streams an upload to raft.restore, which rejects a truncated snapshot', async () => {
    const snapshot = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
    expect((await verifySnapshot(snapshot)).problems).toEqual([]);
    const half = snapshot.slice(0, snapshot.length / 2);
    const call = vault.raft.restore(async function* () {
      yield half.slice(0, 1000);
      yield half.slice(1000);
    });
    expect((await responseError('SERVER_ERROR', call)).errors[0]).toContain('unexpected EOF');
  });

  it('throws TIMEOUT after timeoutMs', async () => {
    const [standby] = await subject.standbys();
    const node = standby as SubjectNode;
    const transport = fetchTransport(subject.fetch);
    const alone = subject.connect({ transport, retry: { attempts: 1 } }).withNode(node.address);
    await node.pause();
    try {
      const error = await failure(alone.sys.sealStatus({ timeoutMs: 300 }));
      expect(error).toMatchObject({ code: 'TIMEOUT', retryable: true, unsent: false });
    } finally {
      node.resume();
    }
  });
});
