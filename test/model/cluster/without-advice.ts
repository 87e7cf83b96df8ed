/**
 * The failures of a cluster whose operator gets no advice. The histories follow every report, so they never see these
 * failures. The same cases run on the fake and, in test/e2e/long, on real servers.
 */
import { expect } from 'vitest';
import { plainBirth } from './history.ts';
import { checkInvariants } from './invariants.ts';
import type { Model } from './model.ts';
import { createNamespace, rotateNamespaceKeyring } from './namespace.ts';
import { writeSecret } from './operator.ts';
import { live } from './play.ts';
import { type Product, today } from './product.ts';
import { leader, request, requestLeader, typeShares, until } from './requests.ts';
import { connect } from './script.ts';
import type { SealType, Site } from './site.ts';
import { restoreAcrossTlsRotation, restoreIntoAnotherCluster } from './steps/restores.ts';

export interface Case {
  readonly title: string;
  readonly product: 'openbao' | 'vault';
  readonly seal?: SealType;
  readonly run: (model: Model) => Promise<void>;
  /** The error of the invariant that breaks, if any does. */
  readonly breaks?: RegExp;
  /** The message that real servers log. It distinguishes the cause from a lost election. */
  readonly logs?: string;
}

/** The operator still restarts the standbys that the report marks as stale. */
const silent: Product = {
  ...today,
  restoreSnapshot: async (...given) => ({ ...(await today.restoreSnapshot(...given)), nextSteps: [] }),
};

/** Uploads a snapshot without the SDK, which would reject it while the namespace is unsealed. */
async function restoreUnsealedNamespace(model: Model): Promise<void> {
  await createNamespace(model);
  const vault = connect(model).vault.withNode(model.site.address(await leader(model)));
  const snapshot = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
  const { secret } = model;
  await rotateNamespaceKeyring(model);
  await writeSecret(model, 'before the restore');
  await vault.raft.restore(snapshot);
  await until(
    model,
    'the restore',
    async () => (await requestLeader(model, 'secret/app')).data?.value === secret,
  );
  model.secret = secret;
}

/** Joins a node of the previous version without the SDK, which would check its version. */
async function joinOlderNode(model: Model): Promise<void> {
  const { site } = model;
  site.install('previous', ['node4']);
  await site.start('node4', model.seal);
  await request(model, 'node4', 'sys/storage/raft/join', {
    leader_api_addr: site.address(await leader(model)),
  });
  await typeShares(model, 'node4', model.valid.shares);
  await until(model, 'node4 to become a voter', async () => {
    const { data } = await requestLeader(model, 'sys/storage/raft/configuration');
    return data?.config?.servers.some(({ node_id, voter }) => node_id === 'node4' && voter);
  });
  model.members = [...model.members, 'node4'];
}

export const cases: readonly Case[] = [
  {
    title: 'a restore into another cluster locks out the first node that restarts',
    product: 'vault',
    seal: 'transit',
    run: restoreIntoAnotherCluster,
    breaks: /invariant 6: after a restart of (node\d), \1 to apply a new write/,
  },
  {
    title: 'a restore into another cluster locks out the leader once the stale standbys have restarted',
    product: 'openbao',
    seal: 'transit',
    run: restoreIntoAnotherCluster,
    breaks: /invariant 5: through node\d, secret\/app gives/,
  },
  ...(['openbao', 'vault'] as const).map(product => ({
    title: 'a node that misses a restore across a raft TLS rotation never catches up',
    product,
    run: (model: Model) => restoreAcrossTlsRotation(model, 2),
    breaks: /timed out waiting for node3 to catch up/,
  })),
  {
    title: 'running nodes load a restored raft TLS key whose rotation counter differs',
    product: 'vault',
    run: model => restoreAcrossTlsRotation(model, undefined),
  },
  {
    title: 'a restore across a rotation in a namespace with its own seal loses later writes',
    product: 'openbao',
    run: restoreUnsealedNamespace,
    breaks:
      /invariant 6: .* tenant\/kv\/later gives 500 .*read failed: no decryption key available for term 2/,
  },
  {
    title: 'a voter of the previous version never becomes active',
    product: 'openbao',
    run: joinOlderNode,
    breaks: /invariant 6: node4 to become the leader/,
    logs: 'post-unseal setup failed',
  },
  { title: 'a voter of the previous version can lead', product: 'vault', run: joinOlderNode },
];

export async function expectOutcome(site: Site, { seal = 'shamir', run, breaks, logs }: Case): Promise<void> {
  const birth = { ...plainBirth(1), seal };
  const played = live({ site, product: silent, birth, length: 1, met() {} }, async model => {
    await run(model);
    await checkInvariants(model, true);
  });
  await (breaks ? expect(played).rejects.toThrow(breaks) : played);
  if (logs !== undefined && site.logs) expect(site.logs(200)).toContain(logs);
}
