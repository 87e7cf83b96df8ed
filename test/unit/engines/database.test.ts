import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { database } from '../../../src/engines/index.ts';
import { failure } from '../../support/failure.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';

function scripted(step: Step) {
  const transport = scriptedTransport(step);
  const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport });
  return { engine: database(vault), sent: transport.sent };
}

it.each([
  ['a lease', { data: { username: 'app' } }],
  ['a username', { lease_id: 'database/creds/app/1', data: {} }],
])('database.credentials throws PROTOCOL for a response without %s', async (_, body) => {
  expect((await failure(scripted({ body }).engine.credentials('app'))).code).toBe('PROTOCOL');
});

it('database.resetConnection sends a POST to database/reset/NAME', async () => {
  const { engine, sent } = scripted({ status: 204 });
  await engine.resetConnection('shop');
  expect(sent).toMatchObject([{ method: 'POST', path: '/v1/database/reset/shop' }]);
});

it('database.writeRole omits a duration that is undefined', async () => {
  const { engine, sent } = scripted({ status: 204 });
  await engine.writeRole('app', { db_name: 'shop', max_ttl: undefined as never });
  expect(JSON.parse(String(sent[0]?.body))).toEqual({ db_name: 'shop' });
});
