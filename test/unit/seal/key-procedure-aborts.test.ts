import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { readKeyAges } from '../../../src/seal/read-key-ages.ts';
import { generateRootToken } from '../../../src/seal/root-token/generate-root-token.ts';
import { revokeRootToken } from '../../../src/seal/root-token/revoke-root-token.ts';
import { rotateKeyring } from '../../../src/seal/rotate-keyring.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure, failureOf } from '../../support/failure.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { AbortProbe, unabortedRekeyRequests } from './abort-probe.ts';
import { type InterceptedCluster, interceptedCluster } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

allowWarnings(/Policy "admin" does not exist/);

type Procedure = (
  cluster: InterceptedCluster & { readonly successor: VaultClient },
  options: { readonly signal: AbortSignal },
) => Promise<unknown>;

const rekey: Procedure = ({ vault, keys }, options) =>
  rekeyCluster(
    vault,
    { backup: false, secret_shares: 3, secret_threshold: 2, shares: keys, keyStore: memoryStore() },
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

/** Returns a single node, whose client sends its requests through the probe. */
function probed(at?: RegExp): InterceptedCluster & { readonly probe: AbortProbe } {
  const cluster = interceptedCluster({ nodes: 1 });
  const probe = new AbortProbe(at);
  const transport = probe.wrap(cluster.fake.transport);
  cluster.intercept(/./, (_, request) => transport(request));
  return { ...cluster, probe };
}

describe("the caller's AbortSignal is passed to every abortable request", () => {
  const scheme = { secret_shares: 3, secret_threshold: 2 };

  it('that a rerun of rekeyCluster sends before its rekey init request', async () => {
    const { vault, direct, keys, probe } = probed(/update$/);
    const plan = { backup: false as const, ...scheme, shares: keys, keyStore: memoryStore() };
    await failure(rekeyCluster(direct, { ...plan, newShares: [] }));
    await failureOf(rekeyCluster(vault, plan, { signal: probe.signal }));
    expect(probe.withoutSignal[0]).toBe('POST init');
  });

  it.each([
    ['rotates the keyring', /rotate$|keyring$/],
    ['waits for the standbys', /(rotate|keyring)( \S+)* leader$/],
    ['waits for the old key to be deleted', /configuration( \S+)* snapshot$/],
  ])('of rekeyCluster with compromised: true, while it %s', async (_, at) => {
    const { vault, keys, probe } = probed(at);
    const plan = {
      backup: false as const,
      ...scheme,
      shares: keys,
      keyStore: memoryStore(),
      compromised: true,
    };
    await failure(rekeyCluster(vault, plan, { signal: probe.signal }));
    expect([probe.hasAbortedRequest, probe.withoutSignal]).toEqual([true, unabortedRekeyRequests]);
  });

  it('of generateRootToken that takes over a pending root generation', async () => {
    const { vault, direct, keys, probe } = probed();
    await sysKeys(direct).generateRootToken.start();
    await generateRootToken(vault, keys, { signal: probe.signal, takeOver: true });
    expect(probe.withoutSignal).toEqual(['POST attempt', 'POST update']);
  });
});

it('aborting readKeyAges aborts its read of the policy that records the share creation date', async () => {
  const { vault, probe } = probed(/key-shares$/);
  await failure(readKeyAges(vault, { datePolicy: 'key-shares', signal: probe.signal }));
  expect(probe.hasAbortedRequest).toBe(true);
});
