import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { manualClock } from './manual-clock.ts';
import { type Step, scriptedTransport } from './scripted-transport.ts';

const standby = { body: { initialized: true, standby: true, version: '2.6.2', cluster_id: 'a' } };
const badGateway = { status: 502, body: '<html>Bad Gateway</html>' };

function open(...health: Step[]) {
  const probes = scriptedTransport(...health);
  const others = scriptedTransport(({ path }) =>
    path.endsWith('/host-info')
      ? { status: 400, body: { errors: ['cannot forward local-only request'] } }
      : { body: { request_id: 'a', data: {} } },
  );
  const vault = new VaultClient({
    address: 'http://vault:8200',
    clock: manualClock(),
    transport: request => (request.path.includes('/health') ? probes : others)(request),
  });
  return { kv: vault.kv1('kv'), probes: probes.sent };
}

it('a probe that fails does not outweigh one that has found a standby of OpenBao 2.6', async () => {
  const { kv } = open(standby, standby, badGateway);
  for (const _ of [1, 2])
    await expect(kv.delete('a')).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
});

it('reads after a write send one probe, even if that fails', async () => {
  const { kv, probes } = open(badGateway);
  await kv.write('a', { n: 1 });
  for (const _ of [1, 2, 3]) await kv.read('a');
  expect(probes).toHaveLength(1);
});

describe.each([1, 2])('with only lagging standbys, after %i failures of another request', failures => {
  it.each([200, 429])('no read is stale if their probes get %i', async status => {
    const { fake, vault, connect } = unsealedCluster({ flavor: 'openbao-2.6' });
    await vault.sys.mounts.enable('kv', { type: 'kv' });
    await vault.kv1('kv').write('a', { n: 1 });
    fake.clock.advance('5s');
    const client = connect({ address: fake.node('node2').url, nodes: [fake.node('node3').url] });
    for (const id of ['node2', 'node3']) fake.lag(id, Number.POSITIVE_INFINITY);
    await client.kv1('kv').write('a', { n: 2 });
    const read = () =>
      expect(client.kv1('kv').read('a')).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
    await read();

    if (status !== 200) fake.faults.on({ path: 'sys/leader' }).respond(status);
    fake.faults.on({ path: 'auth/token/lookup-self' }).respond(502).times(failures);
    // The other request moves the client to the next standby while the read checks the first.
    await Promise.all([client.auth.token.lookupSelf().catch(() => {}), read()]);
    await read();
  });
});
