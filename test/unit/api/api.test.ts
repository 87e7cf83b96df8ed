import { expect, test, vi } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { VaultClient } from '../../../src/client.ts';
import { failure } from '../../support/failure.ts';
import { recordingClient } from './sent-calls.ts';

test('api() routes to the default mount of an engine, or to the mount option', async () => {
  const { vault, sent } = recordingClient();
  await api(vault, 'transit').read('keys/{name}', { name: 'a' });
  await api(vault, 'transit', { mount: 'pay/ments' }).read('keys/{name}', { name: 'a' });
  await api(vault, 'auth/approle', { mount: 'apps' }).read('role/{role_name}', { role_name: 'a' });
  await api(vault, 'sys').read('mounts');
  await api(vault, 'kv1', { mount: 'old' }).list('');
  expect(sent.map(({ route }) => route)).toEqual([
    'GET /transit/keys/{name}',
    'GET /{+transit}/keys/{name}',
    'GET /auth/{+approle}/role/{role_name}',
    'GET /sys/mounts',
    'LIST /{+kv1}',
  ]);
  expect(sent[1]?.params).toEqual({ transit: 'pay/ments', name: 'a' });
  expect(sent[2]?.params).toEqual({ approle: 'apps', role_name: 'a' });
});

test('api() sends fields that are not path parameters in the body of a write and the query of a read', async () => {
  const { vault, sent } = recordingClient();
  const fields = { name: 'orders', plaintext: 'eA==' };
  await api(vault, 'transit').write('encrypt/{name}', fields);
  await api(vault, 'kv2', { mount: 'secret' }).read('data/{+path}', { path: 'a/b', version: 2 });
  await api(vault, 'sys').patch('namespaces/{+path}', { path: 'team', custom_metadata: { a: 'b' } });
  expect(sent[0]).toMatchObject({ params: { name: 'orders' }, body: { plaintext: 'eA==' } });
  expect(sent[1]).toMatchObject({ params: { path: 'a/b' }, query: { version: 2 } });
  expect(sent[2]).toMatchObject({ params: { path: 'team' }, body: { custom_metadata: { a: 'b' } } });
  expect(fields).toEqual({ name: 'orders', plaintext: 'eA==' });
});

test('api() passes call options through, and returns a stream unchanged', async () => {
  const stream = new ReadableStream<Uint8Array>();
  const { vault, sent } = recordingClient(stream);
  const { signal } = new AbortController();
  const options = { expect: 'stream', signal, timeoutMs: 5 } as const;
  expect(await api(vault, 'sys').read('storage/raft/snapshot', {}, options)).toBe(stream);
  expect(sent[0]).toMatchObject(options);
});

test('vault.read and vault.write return { data, auth } even if the response body has no such envelope', async () => {
  const { vault } = recordingClient({ sealed: false });
  expect(await vault.read('sys/seal-status')).toMatchObject({ data: { sealed: false }, auth: null });
  const envelope = { request_id: '1', data: { a: 1 } };
  expect(await recordingClient(envelope).vault.read('a/b')).toBe(envelope);
  expect(await recordingClient().vault.write('a/b', {})).toMatchObject({ data: null, auth: null });
});

test('vault.read accepts a path that starts with /v1/, as in curl examples', async () => {
  const { vault, sent } = recordingClient();
  for (const path of ['/v1/secret/data/app', 'secret/data/app', 'v1/data/app']) await vault.read(path);
  expect(sent.map(({ params }) => params?.['path'])).toEqual([
    'secret/data/app',
    'secret/data/app',
    'v1/data/app',
  ]);
  expect(sent[0]?.route).toBe('GET /{+path}');
});

test('vault.read rejects a path that is not a string', async () => {
  const transport = vi.fn();
  const error = await failure(
    new VaultClient({ address: 'http://127.0.0.1:1', transport }).read(undefined as unknown as string),
  );
  expect(error).toMatchObject({ code: 'INVALID_INPUT', message: expect.stringContaining('path') });
  expect(transport).not.toHaveBeenCalled();
});
