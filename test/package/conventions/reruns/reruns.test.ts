// @module-tag heavy

import { rows, testRow } from './follow-advice.ts';

for (const row of rows) testRow(row, row.only ?? 'openbao-2.7');
