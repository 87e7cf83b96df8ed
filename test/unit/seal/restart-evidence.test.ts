import { expect, it } from 'vitest';
import type { Poll } from '../../../src/seal/watch/poll-node.ts';
import { RestartEvidence } from '../../../src/seal/watch/restart-evidence.ts';

const undelivered = { outcome: 'undelivered' } as Poll;
const unsealed = { outcome: 'unsealed', status: { sealed: false } } as Poll;
const sealed = { outcome: 'sealed', status: { sealed: true } } as Poll;

it.each([
  ['a restart', 2, 'new', true],
  ['no restart', 1, 'new', false],
  ['no restart', 2, 'resumed', false],
] as const)(
  'RestartEvidence infers %s of a sealed node from a routine close of an idle connection, %i proxy errors, and then a %s connection',
  (_, failures, connection, isRestart) => {
    const evidence = new RestartEvidence();
    evidence.responded('same');
    evidence.unsealed();
    evidence.closed('routine');
    for (let poll = 0; poll < failures; poll++) expect(evidence.record(undelivered, 0, 0)).toBe(false);
    evidence.responded(connection);
    expect(evidence.record(sealed, 0, 0)).toBe(isRestart);
  },
);

it('RestartEvidence infers a node restart from a dropped connection, even if a late response still says "unsealed"', () => {
  const evidence = new RestartEvidence();
  evidence.responded('same');
  evidence.closed('unexpected');
  expect(evidence.record(unsealed, 0, 0)).toBe(false);
  evidence.responded('new');
  expect(evidence.record(sealed, 0, 0)).toBe(true);
});

it('RestartEvidence infers a second restart from a dropped connection if an operator unsealed the node between the restarts', () => {
  const evidence = new RestartEvidence();
  evidence.closed('unexpected');
  evidence.record({ outcome: 'down' } as Poll, 0, 0);
  evidence.responded('new');
  evidence.record(unsealed, 0, 0);
  evidence.closed('unexpected');
  evidence.responded('new');
  expect(evidence.record(sealed, 0, 0)).toBe(true);
});

it('RestartEvidence requests an early next poll only for the first 99 consecutive polls that a proxy fails to deliver', () => {
  const evidence = new RestartEvidence();
  const needs = Array.from({ length: 101 }, () => {
    evidence.record(undelivered, 0, 0);
    return evidence.needsConfirmation;
  });
  expect([needs[0], needs.indexOf(false)]).toEqual([true, 99]);
});
