import { describe, expect, it } from 'vitest';
import type { RestoredShares } from '../../../../src/lifecycle/snapshots/key-change.ts';
import type { RestoredNode } from '../../../../src/lifecycle/snapshots/restore-report.ts';
import {
  needsRestart,
  otherSealSteps,
  type RestoreResult,
  runningClusterSteps,
  sealedClusterSteps,
} from '../../../../src/lifecycle/snapshots/restore-steps.ts';
import type { KeyMark } from '../../../../src/seal/key-generation/key-mark.ts';

const shamir: KeyMark = { seal: 'shamir', shares: 3, threshold: 2, generation: 'aaaa0-0000' };
const transit: KeyMark = { ...shamir, seal: 'transit', generation: '0000-bbbb' };
const otherTlsKey = { raftTls: true, namespaces: false, hasNamespaceSeals: false };

const changed = (mark: KeyMark | undefined, previousMark = mark): RestoredShares => ({
  valid: 'snapshot',
  mark,
  previousMark,
});

/** Returns the result of a restore that left node1, node2 and so on in these states, and changed no key. */
function result(
  states: readonly RestoredNode['state'][],
  changes: Partial<RestoreResult> = {},
): RestoreResult {
  return {
    nodes: states.map((state, at) => ({ address: `node${at + 1}`, state })),
    absent: [],
    shares: { valid: 'same', mark: shamir, previousMark: shamir },
    replaced: { ...otherTlsKey, raftTls: false },
    isOpenBao: true,
    ...changes,
  };
}

describe('the next steps after restoring a snapshot with a different seal or key shares', () => {
  it.each([
    ['another KMS key', changed(transit), /configure the seal "transit".*\n.*each unseals itself/],
    [
      'a Shamir seal instead of a KMS',
      changed(shamir, transit),
      /take the seal stanza out.*\n.*\nunseal each/,
    ],
    ['unknown keys', changed(undefined), /as removed\nrestart every node.*\nunseal each/],
  ])('say how to unseal the nodes if the snapshot has %s', (_, shares, steps) => {
    expect(otherSealSteps(result(['sealed'], { shares })).join('\n')).toMatch(steps);
  });

  it('say that a node that missed the restore needs its previous seal and shares', () => {
    const steps = otherSealSteps(result(['sealed', 'sealed', 'away'], { shares: changed(shamir) }));
    expect(steps.filter(step => step.includes('missed the restore: it then needs the seal'))).toEqual([
      expect.stringMatching(/^node3 /),
    ]);
  });
});

describe('the next steps after a restore in which only one node sealed itself', () => {
  it.each<[string, Partial<RestoreResult>, string]>([
    [
      'other unseal shares',
      { shares: changed(shamir) },
      "is sealed: restart it, and unseal it with the key shares of the snapshot's time",
    ],
    [
      'other recovery shares',
      { shares: changed(transit) },
      'was sealed or restarted meanwhile: unseal it, and check',
    ],
    [
      'unknown shares',
      { shares: changed(undefined) },
      'was sealed or restarted meanwhile: unseal it, and check',
    ],
    ['another raft TLS key', { replaced: otherTlsKey }, 'was sealed or restarted meanwhile: unseal it'],
  ])('say how to unseal that node if the snapshot has %s', (_, changes, step) => {
    const [first] = runningClusterSteps(result(['applied', 'applied', 'sealed'], changes), []);
    expect(first).toContain(`node3 ${step}`);
  });
});

it('the next steps after a restore that sealed the cluster but kept its keys are only to unseal it and check the data', () => {
  expect(sealedClusterSteps(result(['sealed', 'sealed']))).toEqual([
    expect.stringMatching(/^unseal node1, node2 with the same key shares/),
    expect.stringMatching(/^check the data/),
  ]);
});

it('the next steps after a restore do not advise replacing two unreachable nodes of four, since the quorum needs one', () => {
  const half = result(['applied', 'applied', 'away', 'away'], {
    absent: ['node3', 'node4'],
    replaced: otherTlsKey,
  });
  expect(runningClusterSteps(half, []).join()).not.toMatch(/Leave out|Do not unseal/);
});

it.each([
  ['standbys that the client has no address for', ['restart the other standbys'], true],
  ['no standbys', [], false],
])(
  'after a restore, the advice to restart all nodes mentions stale permissions only if there are standbys (cluster with %s)',
  (_, unlisted, warns) => {
    const [restart] = runningClusterSteps(result(['applied'], { replaced: otherTlsKey }), unlisted);
    expect(restart?.includes('they can grant permissions')).toBe(warns);
  },
);

it.each<[string, RestoredShares]>([
  ['other unseal shares under the same Shamir seal', changed(shamir)],
  ['other recovery shares', changed(transit)],
  ['the same shares', { valid: 'same', mark: { ...transit, seal: 'shamir' }, previousMark: undefined }],
])('a restore needs no restart if the snapshot has %s', (_, shares) => {
  expect(needsRestart(result(['applied'], { shares }))).toBe(false);
});
