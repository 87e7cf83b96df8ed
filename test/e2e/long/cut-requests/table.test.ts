import { it } from 'vitest';
import { redactText } from '../../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../../servers/vitest/index.ts';
import { startCuttableCluster } from './cuttable-cluster.ts';
import type { Aim, Row } from './row.ts';
import { init } from './rows/init.ts';
import { join } from './rows/join.ts';
import { keyringRotation } from './rows/keyring-rotation.ts';
import { migrationFromShamir, migrationToShamir } from './rows/migration.ts';
import { recoveryRekey, shamirRekey } from './rows/rekey.ts';
import { removal } from './rows/removal.ts';
import { restore } from './rows/restore.ts';
import { rootToken } from './rows/root-token.ts';

const stall: Aim = { fault: 'stall' };
const kill: Aim = { fault: 'kill' };
const lostResponse: Aim = { fault: 'lost response' };
const after = (afterWrites: number, aim: Aim): Aim => ({ ...aim, afterWrites });

/** Each row has all three cuts. The nightly ones have found a bug, and the others run only in the complete table. */
const table: readonly {
  readonly row: Row;
  readonly nightly: readonly Aim[];
  readonly others: readonly Aim[];
}[] = [
  { row: init, nightly: [], others: [stall, kill, lostResponse] },
  { row: join, nightly: [], others: [stall, kill, lostResponse] },
  { row: shamirRekey, nightly: [stall, kill], others: [lostResponse] },
  { row: recoveryRekey, nightly: [stall, kill], others: [lostResponse] },
  { row: keyringRotation, nightly: [stall, kill, after(2, stall)], others: [lostResponse] },
  {
    row: migrationFromShamir,
    nightly: [after(2, stall)],
    others: [stall, kill, lostResponse, after(4, kill)],
  },
  {
    row: migrationToShamir,
    nightly: [kill],
    others: [stall, lostResponse, after(1, stall), after(2, stall)],
  },
  { row: removal, nightly: [stall, kill], others: [lostResponse] },
  { row: restore, nightly: [stall, kill], others: [lostResponse] },
  { row: rootToken, nightly: [stall, kill], others: [lostResponse] },
];

const isComplete = process.env['VAULT_LIFECYCLE_CUTS'] === 'all';

describeOnServers('procedures claim nothing false when a request is cut', flavor => {
  for (const { row, nightly, others } of table)
    for (const aim of isComplete ? [...nightly, ...others] : nightly) {
      const name = `${row.request}: ${aim.fault}${aim.afterWrites ? ` after write ${aim.afterWrites}` : ''}`;
      // A cell accepts every outcome of its race, so one failure proves a false claim.
      it(name, { timeout: 300_000, retry: 0 }, async () => {
        await using cluster = await startCuttableCluster(flavor, row.cluster);
        showLogsIfThisTestFails(cluster.servers, 25);
        const notes: string[] = [];
        try {
          await row.run({ cluster, aim, note: text => void notes.push(text) });
        } finally {
          console.info(redactText([flavor.id, name, ...notes].join(' | ')));
        }
      });
    }
});
