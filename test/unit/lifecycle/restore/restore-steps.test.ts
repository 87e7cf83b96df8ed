import { describe, expect, it } from 'vitest';
import { describeSteps } from '../../../../src/lifecycle/restore/describe-steps.ts';
import type { RestoredShares } from '../../../../src/lifecycle/restore/key-change.ts';
import type { RestoredNode } from '../../../../src/lifecycle/restore/restore-report.ts';
import {
  needsRestart,
  planRestoreSteps,
  type RestoreResult,
  type RestoreStep,
} from '../../../../src/lifecycle/restore/restore-steps.ts';
import type { KeyMark } from '../../../../src/seal/key-generation/key-mark.ts';

const shamir: KeyMark = { seal: 'shamir', shares: 3, threshold: 2, generation: 'aaaa0-0000' };
const oneShare: KeyMark = { ...shamir, shares: 1, threshold: 1 };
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
    leader: 'node1',
    isSealed: states[0] === 'sealed',
    absent: [],
    unjoined: [],
    voterCount: states.length,
    nonVoters: [],
    unlisted: [],
    external: [],
    roles: { demoted: [], promoted: [] },
    hasOtherServers: false,
    canRestart: false,
    shares: { valid: 'same', mark: shamir, previousMark: shamir },
    replaced: { ...otherTlsKey, raftTls: false },
    isOpenBao: true,
    ...changes,
  };
}

const advice = (given: RestoreResult): string[] => describeSteps(planRestoreSteps(given), given);

function outline(step: RestoreStep): string {
  const names =
    'nodes' in step ? step.nodes : 'ids' in step ? step.ids : 'node' in step ? [step.node.address] : [];
  return [step.do, ...names, ...(step.do === 'restart' && step.costsQuorum ? ['outage'] : [])]
    .join(' ')
    .replaceAll('node', '');
}

const up = (count: number): RestoredNode['state'][] => Array(count).fill('applied');
const tls = { replaced: otherTlsKey };
const canRestart = true;
const roles = { demoted: ['node2'], promoted: ['node3'] };

it.each<[string, RestoredNode['state'][], Partial<RestoreResult>, string]>([
  ['the same keys', up(3), {}, ''],
  ['the same keys, with "restart"', up(3), { canRestart }, 'restart 2 3 1, verify'],
  ['another TLS key', up(3), { ...tls, leader: 'node2' }, 'restart 1 3 2, verify'],
  ['one voter', up(1), tls, 'restart 1 outage, verify'],
  ['one address of three voters', up(1), { ...tls, voterCount: 3 }, 'restart 1, verify'],
  ['two voters', up(2), tls, 'restart 2 1 outage, verify'],
  [
    'one of three down',
    [...up(2), 'away'],
    { ...tls, absent: ['node3'] },
    'restart 2 1 outage, verify, replace 3',
  ],
  [
    'one of five down',
    [...up(4), 'away'],
    { ...tls, absent: ['node5'] },
    'restart 2 3 4 1, verify, replace 5',
  ],
  [
    'two of five down',
    [...up(3), 'away', 'away'],
    { ...tls, absent: ['node4', 'node5'] },
    'restart 2 3 1 outage, verify, replace 4, replace 5',
  ],
  [
    'a non-voter down',
    [...up(3), 'away'],
    { ...tls, absent: ['node4'], nonVoters: ['node4'], voterCount: 3 },
    'restart 2 3 1, verify, replace 4',
  ],
  ['a node that fell behind', [...up(2), 'away'], tls, 'bring-back 3, restart 2 3 1, verify'],
  [
    'a node that fell behind, with "restart"',
    [...up(2), 'away'],
    { canRestart },
    'bring-back 3, restart 2 1 outage, verify',
  ],
  ['other roles', up(3), { ...tls, roles }, 'set-role 2, set-role 3, restart 2 3 1, verify'],
  [
    'other roles and sealed nodes',
    ['sealed', 'away', 'sealed'],
    { roles, canRestart },
    'bring-back 2, restart 1 3 2, verify, check-data, set-role 2, set-role 3',
  ],
  ['a copy', up(3), { ...tls, hasOtherServers: true }, 'isolate, restart 2 3 1, verify'],
  [
    'a total loss',
    ['sealed'],
    { ...tls, shares: changed(shamir, oneShare), unjoined: ['node2', 'node3'] },
    'check-outcome, isolate, restart 1 outage, log-in, verify, add 2 3, review-shares',
  ],
])(
  'the steps after a restore are in a safe order, and announce an outage: %s',
  (_, states, changes, steps) => {
    const given = result(states, changes);
    expect(planRestoreSteps(given).map(outline).join(', ')).toBe(steps);
    expect(advice(given).join().includes('Expect an outage')).toBe(steps.includes('outage'));
  },
);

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
    expect(advice(result(['sealed'], { shares })).join('\n')).toMatch(steps);
  });

  it.each<[string, RestoreResult, RegExp]>([
    [
      'the same threshold',
      result(['sealed'], { shares: changed(shamir) }),
      /^unseal node1 with the key shares/m,
    ],
    [
      'another threshold',
      result(['sealed'], { shares: changed(shamir, oneShare) }),
      /^restart every node.*previous threshold of 1/m,
    ],
    [
      'an unknown threshold',
      result(['sealed'], { shares: { valid: 'unknown', mark: shamir, previousMark: undefined } }),
      /^restart every node.*may reject/m,
    ],
    [
      'the same threshold and other members',
      result(['sealed', 'sealed'], { shares: changed(shamir) }),
      /^restart every node \(node1, node2\)(?!.*reject)/m,
    ],
  ])('say whether a sealed node with %s needs a restart', (_, given, step) => {
    expect(advice(given).join('\n')).toMatch(step);
  });

  it.each([
    ['same', 'most likely because its disk is full'],
    ['snapshot', "That is expected if it lacks the snapshot's keys"],
  ] as const)('name the likely cause of a sealed leader if the valid shares are "%s"', (valid, cause) => {
    expect(advice(result(['sealed'], { shares: { ...changed(shamir), valid } }))[0]).toContain(cause);
  });

  it('say that a node that missed the restore needs its previous seal and shares', () => {
    const steps = advice(result(['sealed', 'sealed', 'away'], { shares: changed(shamir) }));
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
      'was sealed or restarted meanwhile: restart it if it is still sealed, and check',
    ],
    [
      'unknown shares',
      { shares: changed(undefined) },
      'was sealed or restarted meanwhile: unseal it, and check',
    ],
    ['another raft TLS key', { replaced: otherTlsKey }, 'was sealed or restarted meanwhile: unseal it'],
  ])('say how to unseal that node if the snapshot has %s', (_, changes, step) => {
    const [first] = advice(result(['applied', 'applied', 'sealed'], changes));
    expect(first).toContain(`node3 ${step}`);
  });
});

it('the next steps after a restore that sealed the cluster but kept its keys are only to unseal it and check the data', () => {
  expect(advice(result(['sealed', 'sealed']))).toEqual([
    expect.stringMatching(/^unseal node1, node2 with the same key shares/),
    expect.stringMatching(/^check the data/),
  ]);
});

it('the next steps after a restore do not advise replacing two unreachable nodes of four, since the quorum needs one', () => {
  const half = result(['applied', 'applied', 'away', 'away'], {
    absent: ['node3', 'node4'],
    replaced: otherTlsKey,
  });
  expect(advice(half).join()).not.toMatch(/Leave out|Do not unseal/);
});

it.each([
  ['standbys that the client has no address for', ['restart the other standbys'], true],
  ['no standbys', [], false],
])(
  'after a restore, the advice to restart all nodes mentions stale permissions only if there are standbys (cluster with %s)',
  (_, unlisted, warns) => {
    const [restart] = advice(result(['applied'], { replaced: otherTlsKey, unlisted }));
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

it.each<[string, RestoredNode['state'][], Partial<RestoreResult>]>([
  ['a sealed node', ['applied', 'sealed', 'applied'], {}],
  ['a sealed node and another TLS key', ['applied', 'sealed', 'applied'], tls],
  ['a node that was down', [...up(2), 'away'], { ...tls, absent: ['node3'] }],
  ['a node that is behind', [...up(2), 'away'], { canRestart }],
  ['a single node', up(1), tls],
  ['a stale standby', up(2), { nodes: [{ address: 'node2', state: 'away', stale: true }] }],
])('with auto-unseal, the next steps for %s need no manual unseal', (_, states, changes) => {
  const manual = /unseal (?:it|each|node)|shares ready|node that missed/i;
  expect(advice(result(states, { ...changes, shares: changed(shamir) })).join()).toMatch(manual);
  expect(advice(result(states, { ...changes, shares: changed(transit) })).join()).not.toMatch(manual);
});
