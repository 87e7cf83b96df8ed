import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { hookedFake } from '../engines/hooked-fake.ts';

const script = fileURLToPath(new URL('finishing-script.ts', import.meta.url));

/** Runs the script against a fake, which fails in the given way after a request for `outage`. */
export async function runFinishingScript(
  outage: 'silent' | 'election',
  options: object = {},
): Promise<string> {
  const { fake, root } = hookedFake();
  await root.kv('secret').write('app', { n: 1 });
  await root.sys.mounts.enable('pki', { type: 'pki' });
  await root.write('pki/root/generate/internal', { common_name: 'root', key_type: 'ec', ttl: '24h' });
  await root.write('pki/roles/web', { allow_any_name: true, key_type: 'ec' });
  let users = 0;
  fake.stubEngine('database', { handle: () => ({ data: { user: ++users }, lease: { ttl: '30m' } }) });
  const rules = ['secret/*', 'pki/*', 'database/*', 'sys/leases/revoke'].map(
    path => `path "${path}" { capabilities = ["read", "update"] }`,
  );
  await root.sys.policies.write('app', rules.join('\n'));
  await root.sys.auth.enable('approle', { type: 'approle' });
  const roles = root.auth.approle();
  await roles.writeRole('app', { token_policies: ['app'], token_ttl: '1h' });
  const { token: wrappingToken } = await roles.createWrappedSecretId('app', {}, { ttl: '1h' });

  let isDown = false;
  const server = createServer(async (request, response) => {
    const { method = '', url: path = '' } = request;
    response.setHeader('content-type', 'application/json');
    response.setHeader('date', new Date(fake.clock.now()).toUTCString());
    if (isDown) {
      if (outage === 'election') response.writeHead(503).end('{"errors":["no active Vault instance found"]}');
      return;
    }
    isDown = path === '/v1/outage';
    const headers = request.headers as Record<string, string>;
    const reply = await fake.transport({
      method,
      origin: fake.url,
      path,
      headers,
      body: await text(request),
    });
    response.writeHead(reply.status).end(await reply.text());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const SERVICE = JSON.stringify({
    address,
    nowMs: fake.clock.now(),
    wrappingToken,
    roleId: await roles.readRoleId('app'),
    ...options,
  });
  try {
    const settings = { env: { ...process.env, SERVICE }, timeout: 100_000 };
    return (await promisify(execFile)(process.execPath, ['--import', 'tsx', script], settings)).stdout;
  } finally {
    server.close();
    server.closeAllConnections();
  }
}
