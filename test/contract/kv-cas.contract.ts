import { beforeAll, expect, it } from 'vitest';
import { responseError } from './errors.ts';
import { RawClient, type RawResponse } from './raw-client.ts';
import { sharedNode, unique } from './shared.ts';

const mount = unique('kv');

beforeAll(async () => await (await sharedNode()).root.sys.mounts.enable(mount, { type: 'kv-v2' }));

async function writeSecondVersion(cas: unknown): Promise<RawResponse> {
  const subject = await sharedNode();
  const name = unique('app');
  await subject.eventually('KV is ready', () => subject.root.kv(mount).write(name, { mode: 'on' }));
  return await new RawClient(subject).attempt('POST', `${mount}/data/${name}`, {
    data: {},
    options: { cas },
  });
}

it.each(['1.0', ' 1', '1e0', ' ', 1.5])('KV v2 cannot parse %j as cas', async cas => {
  expect(await writeSecondVersion(cas)).toMatchObject({
    status: 400,
    errors: ['error parsing check-and-set parameter'],
  });
});

it.each([1, '1', '+1', '01', '0x1', '0_1', true])('KV v2 reads the cas %j as version 1', async cas => {
  expect(await writeSecondVersion(cas)).toMatchObject({ status: 200, data: { version: 2 } });
});

it.each(['delete', 'destroy'])('cas: 0 after a %s is told how to get the version, which works', async end => {
  const [kv, name] = [(await sharedNode()).root.kv(mount), unique('app')];
  await kv.write(name, { mode: 'on' });
  await (end === 'delete' ? kv.delete(name) : kv.destroy(name, [1]));
  await responseError('NOT_FOUND', kv.get(name));
  const { message } = await responseError('CHECK_AND_SET_FAILED', kv.write(name, {}, { cas: 0 }));
  expect(message).toMatch(/deleted.*kv\.read/);
  expect(message).not.toContain('has changed');
  await kv.write(name, { mode: 'off' }, { cas: (await kv.read(name)).metadata.version });
  expect((await kv.get(name)).data).toEqual({ mode: 'off' });
});

it.each([0, 1])('cas: %i that lost to another writer is told to read again', async cas => {
  const [kv, name] = [(await sharedNode()).root.kv(mount), unique('app')];
  for (const mode of ['on', 'off']) await kv.write(name, { mode });
  const { message } = await responseError('CHECK_AND_SET_FAILED', kv.write(name, {}, { cas }));
  expect(message).toContain('read it again');
  expect((await kv.get(name)).data).toEqual({ mode: 'off' });
});
