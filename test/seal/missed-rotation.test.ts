import { expect, it } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { createFakeCluster } from '../../src/testing/index.ts';
import { manualClock } from '../http/manual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';
import { movingClock } from '../moving-clock.ts';
import { missRotation } from './missed-rotation.ts';

it.each(['openbao-2.7', 'vault-2.0'] as const)(
  'a member of %s that missed a rotation is named, and needs a second restart',
  async flavor => {
    const fake = createFakeCluster({ flavor, nodes: 3, seed: 1 });
    const { keys: shares, rootToken: token } = fake.initAndUnseal();
    const [address = '', ...nodes] = fake.nodes.map(({ url }) => url);
    await missRotation({
      vault: new VaultClient({ address, nodes, token, transport: fake.transport, clock: movingClock(fake) }),
      shares,
      stop: index => fake.kill(`node${index + 1}`),
      start: index => fake.restart(`node${index + 1}`),
    });
  },
);

it('a read leaves a standby that cannot decrypt it', async () => {
  // As OpenBao 2.7.2 and 2.6.2 answered.
  const errors = ['1 error occurred:\n\t* read failed: no decryption key available for term 2\n\n'];
  const transport = scriptedTransport(
    { status: 500, body: { errors } },
    { body: { request_id: '1', lease_id: '', data: { a: '1' } } },
  );
  const [one, two] = ['http://node1:8200', 'http://node2:8200'];
  const vault = new VaultClient({ address: one, nodes: [two], transport, clock: manualClock() });
  expect((await vault.read('secret/new'))?.data).toEqual({ a: '1' });
  expect(transport.sent.map(({ origin }) => origin)).toEqual([one, two]);
});
