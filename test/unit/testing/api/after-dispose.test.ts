import { request } from 'node:http';
import { http } from 'msw';
import { setupServer } from 'msw/node';
import { describe, expect, it, vi } from 'vitest';
import { isVaultError } from '../../../../src/core/errors.ts';
import { mswHandlers } from '../../../../src/testing/msw/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';

/** Returns the error message of a call that throws or rejects, or `no error`. */
async function errorOf(call: () => unknown): Promise<string> {
  try {
    await call();
    return 'no error';
  } catch (error) {
    return isVaultError(error, 'INVALID_INPUT') ? error.message : `untyped: ${String(error)}`;
  }
}

const disposedMessage = (where: string): string => `${where}: this fake was disposed; create a new one`;

describe('a single fake that was disposed', () => {
  it('rejects every call with an error that names the method', async () => {
    const vault = createFakeVault();
    const fault = vault.faults.on({}).hang().times(0);
    const kinds = vault.faults.on({});
    const mark = vault.mark();
    await vault[Symbol.asyncDispose]();
    const { transport } = vault;
    const healthRequest = {
      origin: vault.url,
      method: 'GET',
      path: '/v1/sys/health',
      headers: {},
      body: undefined,
    };
    const adapters: readonly (readonly [string, () => unknown])[] = [
      ['fetch', () => vault.fetch('/v1/sys/health')],
      ['fetch', () => vault.fetch('http://nobody.invalid/v1/sys/health')],
      ['transport', () => transport({ ...healthRequest, signal: undefined, timeoutMs: undefined })],
      ['agent', () => vault.agent()],
      ['listen', () => vault.listen()],
      ['seal', () => vault.seal()],
      ['seed', () => vault.seed({})],
      ['mark', () => vault.mark()],
      ['reset', () => vault.reset()],
      ['reset', () => vault.reset(mark)],
      ['stubEngine', () => vault.stubEngine('database', () => undefined)],
      ['restart', () => vault.restart()],
      ['clock.advance', () => vault.clock.advance(1)],
      ['clock.advance', () => vault.clock.advanceUntil(() => false, '1s')],
      ['clock.freeze', () => vault.clock.freeze()],
      ['clock.unfreeze', () => vault.clock.unfreeze()],
      ['faults.on', () => vault.faults.on({})],
      ['faults.on', () => kinds.hang()],
      ['faults.auditFailure', () => vault.faults.auditFailure('all')],
      ['faults.storage', () => vault.faults.storage('slow')],
      ['faults.rateLimit', () => vault.faults.rateLimit(1)],
      ['faults.clear', () => vault.faults.clear()],
      ['fault.times', () => fault.times(1)],
      ['fault.skip', () => fault.skip(1)],
      ['fault.probability', () => fault.probability(1)],
      ['fault.until', () => fault.until(1)],
    ];
    for (const [where, call] of adapters) expect(await errorOf(call)).toBe(disposedMessage(where));
  });

  it('can be disposed again, and its logs can be read', async () => {
    const vault = createFakeVault({ rootToken: 'root-of-this-test' });
    await vault.fetch('/v1/sys/mounts', { headers: { 'X-Vault-Token': 'root-of-this-test' } });
    await vault[Symbol.asyncDispose]();
    await vault[Symbol.asyncDispose]();
    expect(vault.requests.all().map(entry => entry.path)).toEqual(['/v1/sys/mounts']);
    expect(() => vault.requests.assertNeverSent('root-of-this-test')).toThrow('the secret was sent');
    expect(vault.trace().map(event => event.kind)).toContain('unsealed');
  });

  it.each([
    ['hangs', (vault: ReturnType<typeof createFakeVault>) => vault.faults.on({}).hang()],
    ['is delayed', (vault: ReturnType<typeof createFakeVault>) => vault.faults.on({}).delay('1h')],
    ['waits for the disk', (vault: ReturnType<typeof createFakeVault>) => vault.faults.storage('slow', '1h')],
  ])('rejects a request that %s at the time of disposal', async (_name, goWrong) => {
    const vault = createFakeVault();
    vault.clock.freeze();
    goWrong(vault);
    const write = { method: 'POST', headers: { 'X-Vault-Token': vault.keys.root }, body: '{"data":{}}' };
    const pending = errorOf(() => vault.fetch('/v1/secret/data/a', write));
    const aborts = new AbortController();
    const other = errorOf(() => vault.fetch('/v1/secret/data/b', { ...write, signal: aborts.signal }));
    await new Promise(resolve => setImmediate(resolve));
    aborts.abort(new Error('the caller left'));
    expect(await other).toBe('untyped: Error: the caller left');
    await vault[Symbol.asyncDispose]();
    expect(await pending).toBe(disposedMessage('request'));
  });

  it('closes the busy and idle connections of its HTTP agent, and rejects new ones', async () => {
    const vault = createFakeVault();
    const agent = vault.agent({ keepAlive: true });
    const get = (path: string): Promise<number> =>
      new Promise((resolve, reject) => {
        request(`${vault.url}${path}`, { agent }, response => {
          response.resume().on('end', () => resolve(response.statusCode ?? 0));
        })
          .on('error', reject)
          .end();
      });
    vault.faults.on({ path: 'sys/leader' }).hang();
    const pending = errorOf(() => get('/v1/sys/leader'));
    expect(await get('/v1/sys/health')).toBe(200);
    await new Promise(resolve => setImmediate(resolve));
    expect(Object.values(agent.freeSockets).flat()).toHaveLength(1);
    await vault[Symbol.asyncDispose]();
    expect(await pending).toMatch(/^(agent|request): this fake was disposed; create a new one$/);
    await new Promise(resolve => setImmediate(resolve));
    expect(Object.values(agent.freeSockets).flat()).toHaveLength(0);
    expect(await errorOf(() => get('/v1/sys/health'))).toBe(disposedMessage('agent'));
    agent.destroy();
  });

  it('rejects a listen call that is still in progress', async () => {
    const vault = createFakeVault();
    const opening = errorOf(() => vault.listen());
    await vault[Symbol.asyncDispose]();
    expect(await opening).toBe(disposedMessage('listen'));
    expect(vault.url).toBe('http://127.0.0.1:8200');
  });

  it('responds through MSW with 500 and the disposal error', async () => {
    const vault = createFakeVault({ url: 'https://vault.internal:8200' });
    const server = setupServer(...mswHandlers(vault, http));
    server.listen({ onUnhandledFrame: 'error' });
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {});
    try {
      expect((await fetch(`${vault.url}/v1/sys/health`)).status).toBe(200);
      await vault[Symbol.asyncDispose]();
      const response = await fetch(`${vault.url}/v1/sys/health`);
      expect(response.status).toBe(500);
      expect(await response.json()).toMatchObject({ message: disposedMessage('fetch') });
    } finally {
      server.close();
      logged.mockRestore();
    }
  });
});

describe('a fake cluster that was disposed', () => {
  it('rejects every call with an error that names the method', async () => {
    const cluster = createFakeCluster();
    cluster.initAndUnseal();
    const balanced = cluster.lb();
    const [node] = cluster.nodes;
    await cluster[Symbol.asyncDispose]();
    const adapters: readonly (readonly [string, () => unknown])[] = [
      ['fetch', () => balanced('/v1/sys/health')],
      ['fetch', () => node?.fetch('/v1/sys/health')],
      ['lb', () => cluster.lb()],
      ['add', () => cluster.add()],
      ['initAndUnseal', () => cluster.initAndUnseal()],
      ['kill', () => cluster.kill('node1')],
      ['restart', () => cluster.restart('node1')],
      ['wipe', () => cluster.wipe('node1')],
      ['seal', () => cluster.seal('node1')],
      ['pause', () => cluster.pause('node1')],
      ['resume', () => cluster.resume('node1')],
      ['stepDown', () => cluster.stepDown()],
      ['elect', () => cluster.elect('node2')],
      ['partition', () => cluster.partition(['node1'])],
      ['clog', () => cluster.clog('node1')],
      ['lag', () => cluster.lag('node2', 1)],
      ['heal', () => cluster.heal()],
    ];
    for (const [where, call] of adapters) expect(await errorOf(call)).toBe(disposedMessage(where));
  });
});
