import { expect, it } from 'vitest';
import { exemptWords, findAdvice } from './find-advice.ts';
import { rows, testRow } from './follow-advice.ts';

it('each advice to rerun has a row, and each row quotes one message', () => {
  const found = findAdvice();
  const quoted = [...rows.map(({ advice }) => advice), ...Object.keys(exemptWords)];
  expect({
    withoutRow: found.filter(text => !quoted.some(words => text.includes(words))),
    notOneMessage: quoted.filter(words => found.filter(text => text.includes(words)).length !== 1),
  }).toEqual({ withoutRow: [], notOneMessage: [] });
});

for (const row of rows) testRow(row, row.only ?? 'openbao-2.7');
