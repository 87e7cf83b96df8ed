import { http } from 'msw';
import { type SetupServer, setupServer } from 'msw/node';
import { afterEach, describe, expect, test } from 'vitest';
import { mswHandlers } from '../../../../src/testing/msw/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';

let server: SetupServer | undefined;
afterEach(() => server?.close());

function start(...handlers: ReturnType<typeof http.all>[]): void {
  server = setupServer(...handlers);
  server.listen({ onUnhandledFrame: 'error' });
}

const headers = { 'X-Vault-Token': 'root' };

describe('MSW handlers', () => {
  test('serve global fetch from the fake', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    start(...mswHandlers(vault, http));
    const put = await fetch(`${vault.url}/v1/secret/data/a`, {
      method: 'PUT',
      headers,
      body: '{"data":{"x":1}}',
    });
    expect(put.status).toBe(200);
    const list = await fetch(`${vault.url}/v1/secret/metadata?list=true`, { headers });
    expect((await list.json()).data).toEqual({ keys: ['a'] });
    const deleted = await fetch(`${vault.url}/v1/secret/metadata/a`, { method: 'DELETE', headers });
    expect([deleted.status, await deleted.text()]).toEqual([204, '']);
    expect(vault.requests.all().map(({ method, status }) => [method, status])).toEqual([
      ['PUT', 200],
      ['GET', 200],
      ['DELETE', 204],
    ]);
  });

  test('serve the fake at a custom origin passed to mswHandlers', async () => {
    const vault = createFakeVault();
    start(...mswHandlers(vault, http, 'https://vault.internal:8200'));
    const response = await fetch('https://vault.internal:8200/v1/sys/health?standbyok=true');
    expect((await response.json()).initialized).toBe(true);
    expect(vault.requests.all()[0]?.query).toBe('standbyok=true');
  });

  test('redirect a path with an extra slash, as the server does', async () => {
    const vault = createFakeVault();
    start(...mswHandlers(vault, http, 'https://vault.internal'));
    const response = await fetch('https://vault.internal//v1/sys/health');
    expect([response.status, vault.requests.all().map(({ path }) => path)]).toEqual([
      200,
      ['//v1/sys/health', '/v1/sys/health'],
    ]);
  });

  test('serve every node of a cluster, and route redirects to the right node', async () => {
    const cluster = createFakeCluster({ seed: 1, disableStandbyReads: true });
    const { rootToken } = cluster.initAndUnseal();
    start(...mswHandlers(cluster, http));
    const response = await fetch(`${cluster.node('node2').url}/v1/sys/mounts`, {
      headers: { 'X-Vault-Token': rootToken, 'X-Vault-No-Request-Forwarding': '1' },
    });
    expect(response.status).toBe(200);
    expect(cluster.requests.all().map(({ node, status }) => [node, status])).toEqual([
      ['node2', 307],
      ['node1', 200],
    ]);
  });

  test('fail the request when a fault resets the connection', async () => {
    const vault = createFakeVault();
    start(...mswHandlers(vault, http));
    vault.faults.on({}).reset('before').times(1);
    await expect(fetch(`${vault.url}/v1/sys/health`)).rejects.toThrow(TypeError);
    vault.faults.on({}).reset({ midBody: 5 }).times(1);
    await expect(fetch(`${vault.url}/v1/sys/health`).then(response => response.text())).rejects.toThrow();
    expect((await fetch(`${vault.url}/v1/sys/health`)).status).toBe(200);
  });
});
