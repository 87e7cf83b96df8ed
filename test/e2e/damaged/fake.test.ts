// @module-tag heavy

import { describe, it } from 'vitest';
import { allowWarnings } from '../../support/process-warnings.ts';
import { fakeTestbed } from './fake-testbed.ts';
import { expectedWarnings, runRow } from './run-row.ts';
import { statesOf } from './states.ts';

allowWarnings(expectedWarnings);

describe.for(['openbao-2.7', 'vault-2.0'] as const)(
  'on the fake of %s, every call works, names the state or stops if',
  flavor => {
    // A row mostly waits for the deadlines of probes, which are in real time.
    for (const state of statesOf(flavor === 'vault-2.0' ? 'vault' : 'openbao'))
      it.concurrent(state.name, () => runRow(state, async shape => fakeTestbed(flavor, shape)));
  },
);
