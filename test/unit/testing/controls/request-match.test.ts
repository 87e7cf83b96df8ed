import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import type { RequestMatch } from '../../../../src/testing/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

describe('the patterns of faults.on() and requests.match()', () => {
  it.each<[RequestMatch, string, boolean]>([
    [{ path: 'secret/*/db' }, 'GET secret/data/app/db', true],
    [{ path: 'secret/*/db' }, 'GET secret/data/app/db2', false],
    [{ path: '*/login' }, 'POST auth/approle/login', true],
    [{ path: 'secret/**' }, 'GET secret/data/db', true],
    [{ path: 'secret/+/db' }, 'GET secret/data/db', true],
    [{ path: 'secret/+/db' }, 'GET secret/data/app/db', false],
    [{ path: 'secret/data/a+b.c' }, 'GET secret/data/a+b.c', true],
    [{ path: 'secret/data/a+b.c' }, 'GET secret/data/aab-c', false],
    [{ path: 'v*' }, 'GET sys/health', false],
    [{ path: 'v1/sys/health' }, 'GET sys/health', true],
    [{ path: 'secret/data/a%20b' }, 'GET secret/data/a%20b', true],
    [{ path: 'secret/data/a%20b' }, 'GET secret/data/a%2520b', true],
    [{ path: 'secret/data/db?version=2' }, 'GET secret/data/db?a=b&version=2', true],
    [{ path: 'secret/data/db?version=2' }, 'GET secret/data/db?version=21', false],
    [{ path: 'secret/data/why?' }, 'GET secret/data/why%3F', true],
    [{ path: 'secret/data/why?' }, 'GET secret/data/why', false],
    [{ path: /^secret\/data\// }, 'GET secret/data/db', true],
    [{ path: /^\/(sys|secret)\// }, 'GET secret/data/db', true],
    [{ path: /^(?:sys|auth)\// }, 'GET sys/health', true],
    [{ path: /^data\// }, 'GET secret/data/db', false],
    [{ path: /^(?!\/v1\/sys)/ }, 'GET sys/health', false],
    [{ method: 'LIST' }, 'GET secret/metadata?list=true', true],
    [{ method: 'list' }, 'GET secret/metadata?list=1', true],
    [{ method: 'LIST' }, 'LIST secret/metadata', true],
    [{ method: 'LIST' }, 'GET secret/metadata/db?list=false', false],
    [{ method: 'LIST' }, 'POST secret/metadata/db?list=true', false],
    [{ method: 'SCAN' }, 'GET secret/metadata?scan=true', true],
    [{ method: 'SCAN' }, 'GET secret/metadata?list=true', false],
    [{ method: 'GET' }, 'GET secret/metadata?list=true', true],
    [{ path: 'secret/metadata/app/' }, 'GET secret/metadata/app?list=true', true],
    [{ path: 'secret/metadata/app/' }, 'GET secret/metadata/app', false],
    [{ method: 'LIST', path: 'secret/metadata/*' }, 'GET secret/metadata?list=true', true],
    [{ method: 'LIST', path: 'secret/metadata/app' }, 'LIST secret/metadata/app/', true],
    [{ path: 'secret/metadata/*' }, 'GET secret/metadata?list=true', false],
  ])('such as %o match the request %s (expected: %s)', async (match, request, matches) => {
    const fake = createFakeVault({ rootToken: 'root' });
    fake.faults.on(match).respond(418);
    const { status } = await send(fake, request);
    expect([status === 418, fake.requests.match(match).length === 1]).toEqual([matches, matches]);
  });

  it("with the method LIST match the request that the client's kv.list() sends", async () => {
    const fake = createFakeVault({ rootToken: 'root' });
    const client = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
    fake.faults.on({ method: 'LIST', path: 'secret/metadata/app/' }).respond(403, { errors: ['no'] });
    await expect(client.kv('secret').list('app')).rejects.toMatchObject({ status: 403 });
  });

  it('match a path outside of /v1/, such as /ui/', async () => {
    const fake = createFakeVault();
    fake.faults.on({ path: '/ui/*' }).respond(418);
    expect((await fake.fetch('/ui/')).status).toBe(418);
  });

  it.each<[RequestMatch, string]>([
    [{ path: 'http://127.0.0.1:8200/v1/sys/health' }, '.path: must be a path, not a URL'],
    [{ method: 'GET, POST' }, '.method: must be one HTTP method'],
    [{ method: '*' }, '.method: must be one HTTP method'],
    [{ method: 'update' }, '.method: must be one HTTP method'],
    [{ node: 'node2' }, '.node: unknown node; nodes are: node1'],
  ])('such as %o are rejected, since they could never match', (match, problem) => {
    const { faults, requests } = createFakeVault();
    expect(() => faults.on(match)).toThrow(problem);
    expect(() => requests.match(match)).toThrow(problem);
    expect(() => requests.needs(match)).toThrow(problem);
    expect(() => requests.assertNeverSent('a secret', match)).toThrow(problem);
  });
});

it('the request log still has the requests to a node after reset() has removed that node', async () => {
  const cluster = createFakeCluster();
  const added = cluster.add();
  await added.fetch('/v1/sys/health');
  cluster.reset();
  expect(cluster.requests.match({ node: added.id })).toHaveLength(1);
});
