import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { readKeyAges } from '../../../src/seal/read-key-ages.ts';
import { rekeyCluster } from '../../../src/seal/rekey/rekey-cluster.ts';
import { generateRootToken } from '../../../src/seal/root-token/generate-root-token.ts';
import { revokeRootToken } from '../../../src/seal/root-token/revoke-root-token.ts';
import { rotateKeyring } from '../../../src/seal/rotate-keyring.ts';
import { failureOf } from '../../support/failure.ts';
import { type InterceptedCluster, interceptedCluster } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

type Procedure = (
  cluster: InterceptedCluster & { readonly successor: VaultClient },
  options: { readonly signal: AbortSignal },
) => Promise<unknown>;

const rekey: Procedure = ({ vault, keys }, options) =>
  rekeyCluster(
    vault,
    { secret_shares: 3, secret_threshold: 2, shares: keys, keyStore: memoryStore() },
    options,
  );

it.each<[string, Procedure, RegExp]>([
  ['rekeyCluster', rekey, /^POST .*init$/],
  [
    'generateRootToken',
    ({ vault, keys }, options) => generateRootToken(vault, keys, options),
    /^POST .*attempt$/,
  ],
  [
    'revokeRootToken',
    ({ vault, successor }, options) => revokeRootToken(vault, { successor }, options),
    /capabilities-self$/,
  ],
  ['rotateKeyring', ({ vault }, options) => rotateKeyring(vault, options), /raft\/configuration$/],
  ['readKeyAges', ({ vault }, options) => readKeyAges(vault, options), /lookup-accessor$/],
])('an abort of %s does not wait for a request that hangs', async (_, procedure, end) => {
  const cluster = interceptedCluster({ nodes: 1 });
  const { vault, direct, intercept, sent } = cluster;
  const { client_token } = await direct.auth.token.create({
    policies: ['default', 'admin'],
    no_parent: true,
  });
  const successor = vault.withToken(client_token);
  // The client remembers the leader, so later calls send the same requests each time.
  await vault.withReads('leader').auth.token.lookupSelf();
  let stop = new AbortController();
  let abortAt = 0;
  let pending: Promise<unknown> = Promise.resolve();
  const ignored: string[] = [];
  intercept(
    /./,
    async (_send, { method, path, signal }) => {
      // The first request may be sent before `pending` is assigned.
      await Promise.resolve();
      stop.abort();
      // A start is never aborted, because its nonce is needed to cancel it.
      const isStart = /^POST .*(init|attempt)$/.test(`${method} ${path}`);
      if (!signal?.aborted && !isStart && (await Promise.race([pending, setImmediate('hangs')])) === 'hangs')
        ignored.push(path);
      throw stop.signal.reason;
    },
    () => sent(/./).length === abortAt,
  );
  for (let position = 1; sent(end).length === 0; position++) {
    stop = new AbortController();
    abortAt = sent(/./).length + position;
    pending = failureOf(procedure({ ...cluster, successor }, { signal: stop.signal }));
    await pending;
    await setImmediate();
    expect(stop.signal.aborted).toBe(true);
  }
  expect(ignored).toEqual([]);
});
