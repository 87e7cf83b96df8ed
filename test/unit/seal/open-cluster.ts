import { VaultClient } from '../../../src/client.ts';
import type { Clock } from '../../../src/core/clock.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { createFakeCluster, type FakeCluster } from '../../../src/testing/index.ts';
import { movingClock } from '../../support/moving-clock.ts';

interface OpenCluster {
  readonly fake: FakeCluster;
  readonly keys: readonly string[];
  readonly options: { readonly token: string; readonly transport: Transport; readonly clock: Clock };
  readonly vault: VaultClient;
}

/** An unsealed fake with 3 of 5 shares, and a root client whose requests pass through `wrap`. */
export function openCluster(wrap = (transport: Transport): Transport => transport): OpenCluster {
  const fake = createFakeCluster({ flavor: 'openbao-2.7', seed: 1 });
  const { keys, rootToken: token } = fake.initAndUnseal({ shares: 5, threshold: 3 });
  const [address = '', ...nodes] = fake.nodes.map(node => node.url);
  const options = { token, transport: wrap(fake.transport), clock: movingClock(fake) };
  return { fake, keys, options, vault: new VaultClient({ address, nodes, ...options }) };
}
