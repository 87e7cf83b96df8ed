import { expect, it } from 'vitest';
import type { Poll } from '../../../src/seal/watch/poll-node.ts';
import { RestartEvidence } from '../../../src/seal/watch/restart-evidence.ts';

const undelivered = { outcome: 'undelivered' } as Poll;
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
