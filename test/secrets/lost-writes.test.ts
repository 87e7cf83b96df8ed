import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { TransportTimeout } from '../../src/http/transport.ts';
import { createFakeVault } from '../../src/testing/index.ts';
import { manualClock } from '../http/manual-clock.ts';
import { networkError, scriptedTransport } from '../http/scripted-transport.ts';

const setUp = (retry?: { attempts: number }) => {
  const fake = createFakeVault({ seed: 7 });
  const random = () => 0;
  const vault = new VaultClient({
    address: fake.url,
    transport: fake.transport,
    token: fake.keys.root,
    random,
    retry,
  });
  const loseAnswer = (method: string, phase: 'before' | 'after-commit' = 'after-commit') =>
    fake.faults.on({ method, path: 'secret/data/app' }).reset(phase).times(1);
  return { fake, vault, kv: vault.kv('secret'), loseAnswer };
};

describe('a KV write whose answer is lost', () => {
  it('is found when it was carried out, and makes one version', async () => {
    const { kv, loseAnswer } = setUp();
    loseAnswer('POST');
    expect(
      await kv.write('app', { colour: 'blue', gone: undefined, list: [1, { b: 2, a: 1 }] }),
    ).toMatchObject({
      version: 1,
    });
    loseAnswer('POST');
    expect(await kv.write('app', { colour: 'red' }, { cas: 1 })).toMatchObject({ version: 2 });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it('is sent again when it was not carried out', async () => {
    const { kv, loseAnswer } = setUp();
    await kv.write('app', { colour: 'blue' });
    loseAnswer('POST', 'before');
    expect(await kv.write('app', { colour: 'red' }, { cas: 1 })).toMatchObject({ version: 2 });
    expect((await kv.read('app')).data).toEqual({ colour: 'red' });
  });

  it('is a lost check-and-set when someone else wrote', async () => {
    const { kv, loseAnswer } = setUp();
    await kv.write('app', { colour: 'blue' });
    await kv.write('app', { colour: 'green' });
    loseAnswer('POST', 'before');
    await expect(kv.write('app', { colour: 'red' }, { cas: 1 })).rejects.toMatchObject({
      code: 'CHECK_AND_SET_FAILED',
    });
  });

  it('is found when a standby said that nothing was done', async () => {
    const { fake, kv } = setUp();
    let isFirst = true;
    const transport: typeof fake.transport = async request => {
      const answer = await fake.transport(request);
      if (request.method !== 'POST' || !isFirst) return answer;
      isFirst = false;
      await answer.text();
      throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED', syscall: 'connect' });
    };
    const vault = new VaultClient({ address: fake.url, transport, token: fake.keys.root, random: () => 0 });
    expect(await vault.kv('secret').write('app', { colour: 'blue' }, { cas: 0 })).toMatchObject({
      version: 1,
    });
    expect((await kv.readMetadata('app')).current_version).toBe(1);
  });

  it('is found by the fields that a patch changed', async () => {
    const { kv, loseAnswer } = setUp();
    await kv.write('app', { colour: 'blue', size: { x: 1, y: 2 }, old: 'yes' });
    loseAnswer('PATCH');
    expect(await kv.patch('app', { size: { y: 3 }, old: null })).toMatchObject({ version: 2 });
    expect((await kv.read('app')).data).toEqual({ colour: 'blue', size: { x: 1, y: 3 } });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it('fails where retries are switched off, or the secret cannot be read', async () => {
    const { kv, loseAnswer } = setUp({ attempts: 1 });
    loseAnswer('POST');
    await expect(kv.write('app', { colour: 'blue' })).rejects.toMatchObject({ code: 'NETWORK' });

    const other = setUp();
    await other.vault.sys.policies.write(
      'write',
      'path "secret/data/app" { capabilities = ["create", "update"] }',
    );
    const { client_token } = await other.vault.auth.token.create({
      policies: ['write'],
      no_default_policy: true,
    });
    other.loseAnswer('POST');
    const writing = other.vault.withToken(client_token).kv('secret').write('app', { colour: 'blue' });
    await expect(writing).rejects.toMatchObject({ code: 'NETWORK' });
  });
});

describe.each([
  ['the client', new TransportTimeout(1000)],
  ['a proxy', { status: 504 }],
])('a KV write that is still under way when %s stops waiting', (_, timeout) => {
  /** The first write reaches the server after this many later requests. */
  function overtakenBy(requests: number) {
    const { fake, kv } = setUp();
    let held: Parameters<typeof fake.transport>[0] | undefined;
    let passed = 0;
    const arrive = async () => await (await fake.transport(held!)).text();
    const transport: typeof fake.transport = async request => {
      if (held === undefined && request.method === 'POST') {
        held = request;
        return await scriptedTransport(timeout)(request);
      }
      if (held !== undefined && passed++ === requests) await arrive();
      return await fake.transport(request);
    };
    const vault = new VaultClient({ address: fake.url, transport, token: fake.keys.root, random: () => 0 });
    return { kv: vault.kv('secret'), arrive, versions: async () => (await kv.get('app')).metadata.version };
  }

  it('is found although a read overtook it', async () => {
    const { kv, versions } = overtakenBy(1);
    expect([(await kv.write('app', {})).version, await versions()]).toEqual([1, 1]);
  });

  it('is not sent again', async () => {
    const { kv, arrive, versions } = overtakenBy(100);
    await expect(kv.write('app', {})).rejects.toMatchObject({ unsent: false });
    await arrive();
    expect(await versions()).toBe(1);
  });

  it('is sent again with cas, which lets only one of the two through', async () => {
    const { kv, arrive, versions } = overtakenBy(100);
    await kv.write('app', {}, { cas: 0 });
    await arrive();
    expect(await versions()).toBe(1);
  });
});

describe.each([
  ['that the client knows', ['http://leader:8200']],
  ['behind a balancer', []],
])('a KV write that a standby redirects to a dead leader %s', (_, nodes) => {
  /** Returns an engine whose next write is redirected, after the standby has forwarded it or not. */
  async function redirectedOnce({
    forwarded = false,
    passes = 0,
    failedReads = 0,
    policy = 'path "*" { capabilities = ["read", "update"] }',
  }) {
    const { fake, vault: root, kv } = setUp();
    await root.sys.policies.write('app', policy);
    const { client_token: token } = await root.auth.token.create({ policies: ['app'] });
    await kv.write('app', { colour: 'blue' });
    fake.clock.advance('5s');
    let redirected = false;
    const transport: typeof fake.transport = async request => {
      if (request.origin !== fake.url) throw networkError('ECONNREFUSED', 'connect');
      if (redirected && request.path.includes('/data/') && request.method === 'GET' && failedReads-- > 0)
        return await scriptedTransport({ status: 500, body: { errors: ['internal error'] } })(request);
      if (request.method !== 'POST' || redirected || passes-- > 0) return await fake.transport(request);
      redirected = true;
      if (forwarded) await (await fake.transport(request)).text();
      const headers = { location: `http://leader:8200${request.path}` };
      return await scriptedTransport({ status: 307, headers })(request);
    };
    const clock = manualClock(fake.clock.now());
    const vault = new VaultClient({ address: fake.url, nodes, transport, token, clock });
    return vault.kv('secret');
  }

  it('is not doubled if the leader had stored it', async () => {
    const kv = await redirectedOnce({ forwarded: true });
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 2 });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it.each(['red', 'blue'])('is sent again if it was not stored, also with the old data: %s', async colour => {
    const kv = await redirectedOnce({});
    expect(await kv.write('app', { colour })).toMatchObject({ version: 2 });
  });

  it('is sent again if the client has just written the same data', async () => {
    const kv = await redirectedOnce({ passes: 1 });
    await kv.write('app', { colour: 'red' });
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 3 });
  });

  it('fails, and is not sent again, if the server fails the read', async () => {
    const kv = await redirectedOnce({ forwarded: true, failedReads: 4 });
    await expect(kv.write('app', { colour: 'red' })).rejects.toMatchObject({ code: 'NO_ACTIVE_NODE' });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it('is sent again by a token that may not read', async () => {
    const kv = await redirectedOnce({ policy: 'path "*" { capabilities = ["update"] }' });
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 2 });
  });
});
