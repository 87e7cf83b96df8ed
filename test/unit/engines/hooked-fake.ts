import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import type { TransportRequest, TransportResponse } from '../../../src/http/transport.ts';
import type { FakeVault } from '../../../src/testing/index.ts';
import { createFakeVault } from '../../support/fakes.ts';

type Hook = (request: TransportRequest, send: () => Promise<TransportResponse>) => Promise<TransportResponse>;

/** A fake with two root clients: the requests of `vault` go through `hook`, those of `root` do not. */
export function hookedFake(
  hook: Hook = (_, send) => send(),
  options?: Partial<VaultClientOptions>,
): { fake: FakeVault; root: VaultClient; vault: VaultClient } {
  const fake = createFakeVault();
  const plain = { address: fake.url, transport: fake.transport, token: fake.keys.root, random: () => 0 };
  const vault = new VaultClient({
    ...plain,
    ...options,
    transport: request => hook(request, () => fake.transport(request)),
  });
  return { fake, root: new VaultClient(plain), vault };
}
