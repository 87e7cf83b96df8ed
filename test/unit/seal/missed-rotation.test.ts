import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { rekeyCluster, rotateKeyring, unsealNode } from '../../../src/lifecycle/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { createFakeCluster } from '../../support/fakes.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { manualClock } from '../http/manual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';
import { memoryStore } from './memory-store.ts';
import { missRotation } from './missed-rotation.ts';

it.each(['openbao-2.7', 'vault-2.0'] as const)(
  'rotateKeyring on %s warns of a node that was down, which needs two restarts to get the new key',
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

function withNodeDown() {
  const cluster = unsealedCluster({ seed: 1 });
  cluster.fake.kill('node3');
  const connect = (transport = cluster.fake.transport) => cluster.connect({ transport });
  return { ...cluster, connect, downAddress: cluster.fake.node('node3').url };
}

it('rotateKeyring returns the new key term if it is aborted while it waits for the standbys', async () => {
  const { fake, connect } = withNodeDown();
  const stop = new AbortController();
  let rotated = false;
  const vault = connect(request => {
    rotated ||= request.path.includes('sys/rotate');
    if (rotated && request.path.endsWith('sys/leader')) stop.abort();
    return fake.transport(request);
  });
  expect(await rotateKeyring(vault, { signal: stop.signal })).toMatchObject({
    term: 2,
    nextSteps: [expect.stringContaining('Check that every raft member')],
  });
});

it('rekeyCluster with compromised: true warns of a node that missed the keyring rotation but was back for the rekey', async () => {
  const { fake, shares, connect, downAddress } = withNodeDown();
  const vault = connect();
  const keyStore = memoryStore();
  const { save } = keyStore;
  keyStore.save = async keys => {
    fake.restart('node3');
    await unsealNode(vault.withNode(downAddress), shares);
    await save.call(keyStore, keys);
  };
  const plan = {
    backup: false as const,
    secret_shares: 3,
    secret_threshold: 2,
    shares,
    keyStore,
    compromised: true,
  };
  const { missedNodes, nextSteps } = await rekeyCluster(vault, plan);
  expect(missedNodes).toEqual([]);
  expect(nextSteps).toContainEqual(
    expect.stringContaining(`${downAddress} may have missed the new encryption key`),
  );
});

it('a read fails over from a standby that cannot decrypt the data', async () => {
  // This is the response of OpenBao 2.7.2 and 2.6.2.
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
