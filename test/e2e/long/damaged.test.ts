import { it } from 'vitest';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { expectedWarnings, runRow } from '../damaged/run-row.ts';
import { serverTestbed } from '../damaged/server-testbed.ts';
import { statesOf } from '../damaged/states.ts';

allowWarnings(expectedWarnings);

describeOnServers('every call works, names the state or stops if', flavor => {
  for (const state of statesOf(flavor.product))
    it.concurrent(state.name, { timeout: 1_500_000 }, async context => {
      needsProgram(context, 'prlimit');
      await runRow(state, shape => serverTestbed(flavor.id, shape));
    });
});
