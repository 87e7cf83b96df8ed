import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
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
