import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/wire/flavor.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';
import { TestServer } from './test-server.ts';

type Data = { data: Record<string, unknown>; auth: { client_token: string; accessor: string } };

function open(flavor: FakeFlavor): {
  server: TestServer;
  call: (...args: Parameters<TestServer['request']>) => Data;
} {
  const server = new TestServer(flavor);
  const call = (...[method, target, options]: Parameters<TestServer['request']>): Data =>
    server.request(method, target, { token: server.rootToken, ...options })[1] as Data;
  return { server, call };
}

describe.each<FakeFlavor>(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])(
  'a fake %s, as time passes,',
  flavor => {
    it('deletes a KV version after its delete_version_after', () => {
      const { server, call } = open(flavor);
      call('POST', 'sys/mounts/kv', { body: { type: 'kv-v2' } });
      call('POST', 'kv/metadata/a', { body: { delete_version_after: '1h' } });
      call('POST', 'kv/data/a', { body: { data: { x: 1 } } });
      server.clock.advance('59m');
      expect(server.request('GET', 'kv/data/a', { token: 'root' })[0]).toBe(200);
      server.clock.advance('1m');
      expect(server.request('GET', 'kv/data/a', { token: 'root' })[0]).toBe(404);
      call('POST', 'kv/undelete/a', { body: { versions: [1] } });
      expect(server.request('GET', 'kv/data/a', { token: 'root' })[0]).toBe(200);
    });

    // Measured on real servers: 2.7.2 rejects it at once, and 2.6.2 and Vault only after the cleanup that runs every
    // minute.
    it('rejects an expired secret ID: OpenBao 2.7 at once, other servers only after the periodic cleanup', () => {
      const { server, call } = open(flavor);
      call('POST', 'sys/auth/approle', { body: { type: 'approle' } });
      call('POST', 'auth/approle/role/r', { body: { secret_id_ttl: '2s' } });
      const roleId = call('GET', 'auth/approle/role/r/role-id').data['role_id'];
      const secretId = call('POST', 'auth/approle/role/r/secret-id', { body: {} }).data['secret_id'];
      const logIn = (): number =>
        server.request('POST', 'auth/approle/login', { body: { role_id: roleId, secret_id: secretId } })[0];
      expect(logIn()).toBe(200);
      server.clock.advance('3s');
      expect(logIn()).toBe(flavor === 'openbao-2.7' ? 400 : 200);
      server.clock.advance('60s');
      expect(logIn()).toBe(400);
    });

    it('deletes expired secret IDs every minute, counted from when the node became active', async () => {
      const endOfAMinute = Date.parse('2026-01-01T00:00:58Z');
      await using fake = createFakeVault({ flavor, now: () => endOfAMinute, rootToken: 'root' });
      await send(fake, 'POST sys/auth/approle', { type: 'approle' });
      await send(fake, 'POST auth/approle/role/r', { secret_id_ttl: '1s' });
      await send(fake, 'POST auth/approle/role/r/secret-id', {});
      fake.clock.advance('59s');
      expect(await send(fake, 'LIST auth/approle/role/r/secret-id')).toMatchObject({ status: 200 });
      fake.clock.advance('1s');
      expect(await send(fake, 'LIST auth/approle/role/r/secret-id')).toMatchObject({ status: 404 });
    });

    it('locks a role id out after five wrong secret ids, for 15 minutes', () => {
      const { server, call } = open(flavor);
      call('POST', 'sys/auth/approle', { body: { type: 'approle' } });
      call('POST', 'auth/approle/role/r', { body: {} });
      const roleId = call('GET', 'auth/approle/role/r/role-id').data['role_id'];
      const secretId = call('POST', 'auth/approle/role/r/secret-id', { body: {} }).data['secret_id'];
      const logIn = (secret: unknown): number =>
        server.request('POST', 'auth/approle/login', { body: { role_id: roleId, secret_id: secret } })[0];
      expect([1, 2, 3, 4, 5, 6].map(() => logIn('wrong'))).toEqual([400, 400, 400, 400, 400, 403]);
      expect(logIn(secretId)).toBe(403);
      server.clock.advance('15m');
      expect(logIn(secretId)).toBe(200);
    });

    it('never renews a token past its maximum TTL', () => {
      const { server, call } = open(flavor);
      const { auth } = call('POST', 'auth/token/create', {
        body: { policies: ['default'], ttl: '10m', explicit_max_ttl: '30m' },
      });
      const left = (): unknown =>
        call('POST', 'auth/token/lookup-accessor', { body: { accessor: auth.accessor } }).data['ttl'];
      server.clock.advance('9m');
      call('POST', 'auth/token/renew-self', { token: auth.client_token, body: { increment: '1h' } });
      expect(left()).toBe(21 * 60);
      server.clock.advance('21m');
      expect(server.request('GET', 'auth/token/lookup-self', { token: auth.client_token })[0]).toBe(403);
    });

    it('empties the cubbyhole of a revoked token', () => {
      const { server, call } = open(flavor);
      const { auth } = call('POST', 'auth/token/create', {
        body: { policies: ['default'], id: 'mine', ttl: '1h' },
      });
      call('POST', 'cubbyhole/a', { token: auth.client_token, body: { x: 1 } });
      call('POST', 'auth/token/revoke-self', { token: auth.client_token });
      call('POST', 'auth/token/create', { body: { policies: ['default'], id: 'mine', ttl: '1h' } });
      expect(server.request('GET', 'cubbyhole/a', { token: 'mine' })[0]).toBe(404);
    });
  },
);
