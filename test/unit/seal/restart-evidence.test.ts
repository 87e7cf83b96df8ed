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
  'a close that may be an idle timeout shows %s after %i undelivered polls, if the next connection is %s',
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

it('a response that was sent before the connection closed leaves the close to the next response', () => {
  const evidence = new RestartEvidence();
  evidence.responded('same');
  evidence.closed('unexpected');
  expect(evidence.record(unsealed, 0, 0)).toBe(false);
  evidence.responded('new');
  expect(evidence.record(sealed, 0, 0)).toBe(true);
});

it('a close shows a restart even if the node was unsealed manually after an earlier outage', () => {
  const evidence = new RestartEvidence();
  evidence.closed('unexpected');
  evidence.record({ outcome: 'down' } as Poll, 0, 0);
  evidence.responded('new');
  evidence.record(unsealed, 0, 0);
  evidence.closed('unexpected');
  evidence.responded('new');
  expect(evidence.record(sealed, 0, 0)).toBe(true);
});

it('undelivered polls need a quick confirmation only at the start of an outage', () => {
  const evidence = new RestartEvidence();
  const needs = Array.from({ length: 101 }, () => {
    evidence.record(undelivered, 0, 0);
    return evidence.needsConfirmation;
  });
  expect([needs[0], needs.indexOf(false)]).toEqual([true, 99]);
});
