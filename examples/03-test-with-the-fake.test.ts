/**
 * Tests `03-secret-reader.ts` with the fake and vitest: first with the fake's `fetch`, then with MSW for code
 * that takes no `fetch`. `03-test-with-the-fake.node-test.ts` does it with node:test. In a clone:
 *
 *   npx vitest run --config examples/vitest.config.ts
 */
import { createFakeVault } from '@org/vault-lifecycle/testing';
import { mswHandlers } from '@org/vault-lifecycle/testing/msw';
import { http } from 'msw';
import { setupServer } from 'msw/node';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { SecretReader } from './03-secret-reader.ts';

// One fake for the file. Each test begins with the same state.
const vault = createFakeVault();
const role = { role_id: 'app', secret_id: 'app-secret' };
vault.seed({
  policies: { app: 'path "secret/data/app/*" { capabilities = ["read"] }' },
  approle: { app: { ...role, token_policies: ['app'], token_ttl: '10m' } },
  kv: { 'secret/app/db': { password: 'correct horse' } },
});
const seeded = vault.mark();

afterEach(() => {
  vault.reset(seeded);
  vault.faults.clear();
  vault.requests.clear();
});

describe('with the fake’s fetch', () => {
  const reader = (): SecretReader => new SecretReader(vault.url, role, vault.fetch);

  it('reads a secret', async () => {
    expect(await reader().read('app/db')).toEqual({ password: 'correct horse' });
  });

  it('logs in again when the token has expired, without waiting ten minutes', async () => {
    const secrets = reader();
    await secrets.read('app/db');
    vault.clock.advance('11m');
    await secrets.read('app/db');
    expect(vault.requests.match({ path: 'auth/approle/login' })).toHaveLength(2);
  });

  it('reads what its policy allows, and nothing else', async () => {
    await expect(reader().read('other/db')).rejects.toThrow('reading a secret: 403');
    const [token] = vault.inspect.tokens().filter(({ policies }) => policies.includes('app'));
    expect(vault.inspect.explain(token?.id ?? '', 'read', 'secret/data/app/db').allowed).toBe(true);
  });

  it('fails when the server is sealed or the connection breaks', async () => {
    vault.faults
      .on({ path: 'secret/*' })
      .respond(503, { errors: ['Vault is sealed'] })
      .times(1);
    await expect(reader().read('app/db')).rejects.toThrow('503');
    vault.faults.on({ path: 'auth/approle/login' }).reset('before').times(1);
    await expect(reader().read('app/db')).rejects.toThrow('fetch failed');
  });

  it('sends its secret_id to the login and nowhere else', async () => {
    await reader().read('app/db');
    vault.requests.assertNeverSent('app-secret', { path: 'auth/approle/login' });
  });
});

describe('with MSW', () => {
  const server = setupServer(...mswHandlers(vault, http, 'https://vault.internal'));
  // MSW 3 calls this option `onUnhandledFrame`. Without it, an unhandled request reaches the real host.
  beforeAll(() => server.listen({ onUnhandledFrame: 'error' }));
  afterAll(() => server.close());

  it('reads a secret through global fetch', async () => {
    const secrets = new SecretReader('https://vault.internal', role);
    expect(await secrets.read('app/db')).toEqual({ password: 'correct horse' });
  });
});
