/** Runs the error handlers of docs/sessions.md in Express and Fastify. */
import { once } from 'node:events';
import express from 'express';
import fastify from 'fastify';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isVaultError, VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { blockOf } from './shop.ts';

type Start = (route: () => Promise<unknown>, addHandler: (app: unknown) => void) => Promise<string>;

const frameworks: Record<string, Start> = {
  async Express(route, addHandler) {
    const app = express().get('/', route);
    addHandler(app);
    const server = app.listen(0, '127.0.0.1');
    onTestFinished(() => server[Symbol.asyncDispose]());
    await once(server, 'listening');
    return `http://127.0.0.1:${server.address().port}`;
  },
  Fastify(route, addHandler) {
    const app = fastify().get('/', route);
    addHandler(app);
    onTestFinished(() => app.close());
    return app.listen({ host: '127.0.0.1', port: 0 });
  },
};

async function readWithoutPermission(): Promise<unknown> {
  await using fake = createFakeVault();
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  const { client_token } = await root.auth.token.create({ policies: ['default'] });
  return await root.withToken(client_token).read('secret/data/app/db');
}

describe.each(Object.entries(frameworks))('%s', (name, start) => {
  const handler = new Function('app', 'isVaultError', 'console', blockOf('docs/sessions.md', `// ${name}`));
  const withHandler = (app: unknown) => handler(app, isVaultError, { error() {} });

  it("sends Vault's status and the secret's path to the caller by default", async () => {
    const response = await fetch(await start(readWithoutPermission, () => {}));
    expect(response.status).toBe(403);
    expect(await response.text()).toContain('secret/data/app/db');
  });

  it("responds with a plain 503 with the manual's handler", async () => {
    const response = await fetch(await start(readWithoutPermission, withHandler));
    expect(response.status).toBe(503);
    expect(await response.json()).toEqual({ error: 'Service Unavailable' });
  });

  it("keeps the application's own 403 with the manual's handler", async () => {
    const deny = () => Promise.reject(Object.assign(new Error('not your order'), { status: 403 }));
    const response = await fetch(await start(deny, withHandler));
    expect(response.status).toBe(403);
    expect(await response.text()).toContain('not your order');
  });
});
