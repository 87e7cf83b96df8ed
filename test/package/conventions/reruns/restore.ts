import { expect } from 'vitest';
import { type RestoreSnapshotOptions, restoreSnapshot } from '../../../../src/lifecycle/index.ts';
import { responseOf } from '../../../support/response-of.ts';
import { briefly, type Operator, type Row, Site } from './site.ts';

/** Each leader accepts the upload, stores nothing, and fails. The operator brings it back only if told to. */
async function failingLeader(
  site: Site,
  failure: 'seal' | 'kill',
  options: RestoreSnapshotOptions = {},
): Promise<Operator> {
  const { fake, vault } = site;
  const snapshot = await site.snapshot();
  await vault.kv('secret').write('newer', { a: 1 });
  site.intercept(/^POST .*raft\/snapshot/, id => {
    fake[failure](id);
    return responseOf(204, '');
  });
  return {
    run: () => restoreSnapshot(vault, snapshot, { timeoutMs: 30_000, ...options }),
    async follow(said) {
      for (const { id, url } of fake.nodes) {
        if (!said.includes(`${url} is running and unsealed`)) continue;
        if (!fake.node(id).alive) fake.restart(id);
        await site.unseal(id);
      }
    },
    finish: async () => expect((await vault.kv('secret').get('newer')).data).toEqual({ a: 1 }),
  };
}

const withRestart = ({ fake, shares }: Site): RestoreSnapshotOptions => ({
  shares,
  restart: ({ id }) => fake.restart(id),
});

const auditTo = (file_path: string) =>
  ({ audit: [{ type: 'file', path: 'file', options: { file_path } }] }) as const;

async function conflictingAudit(site: Site): Promise<Operator> {
  const other = new Site({ seed: 2, nodes: 1, ...auditTo('stdout') });
  ({ keys: other.shares, rootToken: other.token } = other.fake.initAndUnseal());
  const snapshot = await other.snapshot();
  return { run: () => restoreSnapshot(site.vault, snapshot, { shares: other.shares, force: true }) };
}

const advice = 'Before you restore again';

export const restoreRows: readonly Row[] = [
  { advice, cause: 'no disk has room for a restore', arrange: site => failingLeader(site, 'seal') },
  { advice, cause: 'a restore crashes each leader', arrange: site => failingLeader(site, 'kill') },
  {
    advice,
    cause: 'no disk has room for a restore with "restart"',
    arrange: site => failingLeader(site, 'seal', withRestart(site)),
  },
  ...[false, true].map(
    (restarts): Row => ({
      advice,
      cause: `a voter is dead, and no disk has room for a restore${restarts ? ' with "restart"' : ''}`,
      arrange(site) {
        site.fake.kill('node3');
        return failingLeader(site, 'seal', restarts ? { ...withRestart(site), allowDowntime: true } : {});
      },
    }),
  ),
  ...Object.entries<(site: Site) => RestoreSnapshotOptions>({
    'only a probe can confirm': () => ({ probe: async () => false }),
    'only a probe can confirm, with "restart"': site => ({ ...withRestart(site), probe: async () => false }),
  }).map(
    ([kind, optionsFor]): Row => ({
      advice,
      cause: `no disk has room for a restore that ${kind}`,
      arrange(site) {
        site.fake.faults.on({ path: 'sys/wrapping/lookup' }).respond(403);
        return failingLeader(site, 'seal', optionsFor(site));
      },
    }),
  ),
  {
    advice: 'do a rolling restart, and retry',
    cause: "the audit configuration conflicts with a snapshot's",
    only: 'openbao-2.7',
    fake: auditTo('discard'),
    arrange: conflictingAudit,
  },
  {
    advice: 'Retry, or compare them yourself',
    cause: 'the audit devices cannot be read before a restore',
    only: 'openbao-2.7',
    fake: auditTo('discard'),
    arrange(site) {
      site.fake.faults.on({ path: 'sys/audit' }).respond(500);
      return conflictingAudit(site);
    },
  },
  {
    advice: 'retry the restore',
    cause: 'a namespace with newer keys than the snapshot stays unsealed',
    only: 'openbao-2.7',
    async arrange(site) {
      const { vault } = site;
      const seal = 'seal "shamir" {\n shares = 1\n threshold = 1\n}';
      const { data } = await vault.write('sys/namespaces/team', { seal });
      await vault.write('sys/namespaces/team/unseal', { key: Object(data).key_shares[0] });
      const snapshot = await site.snapshot();
      await vault.write('team/sys/rotate/keyring', {});
      return { run: () => restoreSnapshot(vault, snapshot, briefly) };
    },
  },
];
