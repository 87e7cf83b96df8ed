import { beforeAll, expect, it } from 'vitest';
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
