import type { VaultClient } from '../../../src/client.ts';
import type { Clock } from '../../../src/core/clock.ts';
import type { Transport } from '../../../src/http/transport.ts';
import type { FakeCluster } from '../../../src/testing/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';

interface OpenCluster {
  readonly fake: FakeCluster;
  readonly keys: readonly string[];
  readonly options: { readonly token: string; readonly transport: Transport; readonly clock: Clock };
  readonly vault: VaultClient;
}

/** An unsealed fake with 3 of 5 shares, and a root client whose requests pass through `wrap`. */
export function openCluster(wrap = (transport: Transport): Transport => transport): OpenCluster {
  const { fake, shares: keys, token, clock, connect } = unsealedCluster({ seed: 1 });
  const options = { token, transport: wrap(fake.transport), clock };
  return { fake, keys, options, vault: connect(options) };
}
