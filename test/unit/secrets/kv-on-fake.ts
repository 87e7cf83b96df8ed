import { VaultClient } from '../../../src/client.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { responseOf } from '../../support/response-of.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { openCluster } from '../seal/open-cluster.ts';

interface KvOnFake {
  readonly vault: VaultClient;
  readonly clock: VirtualClock;
  /** Replaces the fake's response to a request such as `GET kv/data/app`. */
  readonly overrides: Map<string, readonly [status: number, body: object]>;
}

/** A fake with `{ a: 1 }` at `kv/app`, and a client on a virtual clock. */
export async function kvOnFake(version: '1' | '2'): Promise<KvOnFake> {
  const { vault: root, options } = openCluster();
  await root.sys.mounts.enable('kv', { type: 'kv', options: { version } });
  await root.secrets('kv').write('app', { a: 1 });
  const clock = new VirtualClock();
  const overrides: KvOnFake['overrides'] = new Map();
  const transport: Transport = async request => {
    const replacement = overrides.get(`${request.method} ${request.path.replace('/v1/', '')}`);
    return replacement
      ? responseOf(replacement[0], JSON.stringify(replacement[1]))
      : await options.transport(request);
  };
  return {
    clock,
    overrides,
    vault: new VaultClient({ ...options, address: root.nodes[0] as string, transport, clock }),
  };
}
