import { describe, expect, it } from 'vitest';
import { optionalRequest } from '../../../../src/cluster/query-nodes.ts';
import { InvalidInputError } from '../../../../src/core/errors.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { archive, broken, ScriptedCluster } from '../scripted-cluster.ts';

describe('a snapshot of OpenBao 2.7.2', () => {
  function running(version: string): ScriptedCluster {
    const cluster = new ScriptedCluster('leader');
    cluster.responses.set('sys/health', { initialized: true, sealed: false, standby: false, version });
    return cluster;
  }

  it.each([
    ['OpenBao', '2.6.2', 'version'],
    ['Vault', '1.21.4', 'product'],
  ])(
    'is not sent to %s %s, even with force, unless allowVersionMismatch is set',
    async (product, version, difference) => {
      const cluster = running(version);
      const error = await failure(restoreSnapshot(cluster.client(), archive, { force: true }));
      expect(error.message).toContain(
        `written by OpenBao 2.7.2, but http://10.0.0.1:8200 runs ${product} ${version}`,
      );
      expect(cluster.seen.filter(({ method }) => method === 'POST')).toEqual([]);
      const report = await restoreSnapshot(cluster.client(), archive, { allowVersionMismatch: true });
      expect(report.differences).toEqual([difference]);
    },
  );

  it.each([
    ['2.7.2+hsm', []],
    ['2.7.0', ['version']],
    ['2.10.0', ['version']],
    ['', []],
  ])('is restored on a server that reports the version "%s"', async (version, differences) => {
    const report = await restoreSnapshot(running(version).client(), archive);
    expect(report).toMatchObject({ differences, shares: { valid: 'same' }, nextSteps: [] });
  });

  it('is restored on an older server whose version history already lists 2.7.2', async () => {
    const cluster = running('2.6.2');
    cluster.responses.set('sys/version-history', { request_id: 'a', data: { keys: ['2.6.2', '2.7.2'] } });
    const { signal } = new AbortController();
    expect((await restoreSnapshot(cluster.client(), archive, { signal })).state).toBe('applied');
  });
});

it('a snapshot of Vault 1.x restores into OpenBao with force, and the report warns that the products differ', async () => {
  const cluster = new ScriptedCluster('leader');
  cluster.responses.set('sys/health', { initialized: true, sealed: false, standby: false, version: '2.7.2' });
  const { bytes } = fixture('vault-1.21');
  const error = await failure(restoreSnapshot(cluster.client(), bytes));
  expect(error.message).toMatch(/written by Vault 1\.21.* set "force".*may be another cluster's/);
  const { differences, nextSteps } = await restoreSnapshot(cluster.client(), bytes, { force: true });
  expect(differences).toContain('product');
  expect(nextSteps.at(-1)).toContain('written by the other product');
});

it('optionalRequest rethrows an InvalidInputError', async () => {
  const invalidInput = new InvalidInputError('query', 'is wrong');
  const node = new ScriptedCluster('leader').client();
  await expect(optionalRequest(node, () => Promise.reject(invalidInput), undefined)).rejects.toBe(
    invalidInput,
  );
});

describe('restoring a snapshot with other key shares', () => {
  const other = fixture('openbao-2.6').bytes;

  it('explains which shares may be valid if the response to the upload is lost', async () => {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).restore = () => {
      throw broken();
    };
    const { message } = await failure(restoreSnapshot(cluster.client(), other, { force: true }));
    expect(message).toMatch(
      /If the snapshot was applied, the key shares of the snapshot's time .* keep the shares from before/,
    );
  });

  it('reports "restart-needed" if the leader seals itself and too few nodes remain for an election', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader', 'standby', 'dead');
    cluster.node(0).restore = () => {
      cluster.node(0).state = 'sealed';
      return { status: 204 };
    };
    const restoring = restoreSnapshot(cluster.client({ clock }), other, { force: true });
    await clock.advance(15_000);
    expect((await restoring).state).toBe('restart-needed');
  });
});
