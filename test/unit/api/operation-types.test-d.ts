import { expectTypeOf, test } from 'vitest';
import { api, type Engines } from '../../../src/api/index.ts';
import type { Secret, VaultClient } from '../../../src/index.ts';

/* Checked by tsc, never run; see types.test-d.ts. */
declare const vault: VaultClient;

test('an operation has typed request fields and typed response data', async () => {
  const transit = api(vault, 'transit', { mount: 'payments' });
  const { data } = await transit.write('encrypt/{name}', { name: 'orders', plaintext: 'eA==' });
  expectTypeOf(data.ciphertext).toEqualTypeOf<string | undefined>();
  // @ts-expect-error: plain_text
  void transit.write('encrypt/{name}', { name: 'orders', plain_text: 'eA==' });
  // @ts-expect-error: the name is missing
  void transit.write('encrypt/{name}', { plaintext: 'eA==' });
  // @ts-expect-error: no such path
  void transit.write('encrypted/{name}', { name: 'orders' });
  // @ts-expect-error: no such engine
  void api(vault, 'transits');
});

test('the types of api() allow undefined only in optional fields, and allow the extra fields of a database plugin', async () => {
  const aws = api(vault, 'aws');
  const { data } = await aws.write('sts/{name}', { name: 'app', role_arn: undefined });
  expectTypeOf(data.access_key).toEqualTypeOf<string>();
  // @ts-expect-error: the name is needed
  void aws.write('sts/{name}', { name: undefined });
  void api(vault, 'database').write('config/{name}', { name: 'db', connection_url: 'x' });
  // @ts-expect-error: the name is still needed
  void api(vault, 'database').write('config/{name}', { connection_url: 'x' });
});

test('api() has separate types for login, list and streaming operations', async () => {
  const login = api(vault, 'auth/userpass').write('login/{username}', { username: 'ada', password: 'x' });
  expectTypeOf((await login).auth.client_token).toEqualTypeOf<string>();
  expectTypeOf((await login).auth.policies).toEqualTypeOf<readonly string[] | null>();
  expectTypeOf((await api(vault, 'transit').list('keys')).data.keys).toEqualTypeOf<readonly string[]>();
  const snapshot = api(vault, 'sys').read('storage/raft/snapshot', {}, { expect: 'stream' });
  expectTypeOf(snapshot).resolves.toEqualTypeOf<ReadableStream<Uint8Array>>();
  // @ts-expect-error: it is not JSON
  void api(vault, 'sys').read('storage/raft/snapshot');
});

declare const secret: Secret;

test('a credential may be a Secret in a call, but not in the path or in the table of operations', () => {
  void api(vault, 'auth/userpass').write('login/{username}', { username: 'ada', password: secret });
  void api(vault, 'sys').write('unseal', { key: secret });
  void api(vault, 'auth/token').write('create', { id: secret }, { wrapTtl: 60 });
  void api(vault, 'ldap').write('config', { bindpass: secret });
  void api(vault, 'database').write('config/{name}', { name: 'db', password: secret });
  // @ts-expect-error: this key is a name in the path
  void api(vault, 'auth/github').read('map/teams/{key}', { key: secret });
  // @ts-expect-error: this is a flag
  void api(vault, 'ssh').write('config/ca', { generate_signing_key: secret });
  expectTypeOf<Engines['sys']['write']['unseal']['takes']['key']>().toEqualTypeOf<string | undefined>();
});

test('the type of an operation lists the servers that support it', () => {
  type Servers = Engines['sys']['write']['workflows/manage/{+path}']['on'];
  expectTypeOf<Servers>().toEqualTypeOf<'openbao-2.7.2' | 'openbao-2.6.2'>();
});

test('the types of api() forbid the mount option for sys, and require it for KV', () => {
  // @ts-expect-error: sys is always sys
  void api(vault, 'sys', { mount: 'x' });
  // @ts-expect-error: KV has no default mount
  void api(vault, 'kv2');
  // @ts-expect-error: a secret may have a field named "path"
  void api(vault, 'kv1', { mount: 'secret' }).write('{+path}', { path: 'a', password: 'x' });
});

test('vault.read types its data by the type argument, and as unknown by default', () => {
  expectTypeOf(vault.read<{ a: string }>('x').then(({ data }) => data)).resolves.toEqualTypeOf<{
    a: string;
  }>();
  expectTypeOf(vault.read('x').then(({ data }) => data)).resolves.toEqualTypeOf<unknown>();
});
