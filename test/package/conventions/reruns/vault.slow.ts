/** The rows that `reruns.test.ts` runs only on OpenBao, to keep `npm test` fast. */
import { rows, testRow } from './follow-advice.ts';

for (const row of rows) if (row.only === undefined) testRow(row, 'vault-2.0');
