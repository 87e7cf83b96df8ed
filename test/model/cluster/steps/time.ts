import * as fc from 'fast-check';
import { logIn, renewAdmin } from '../operator.ts';
import { connect } from '../script.ts';
import { type Step, step } from '../step.ts';

const monthMs = 28 * 86_400_000;

export const timeSteps: readonly Step[] = [
  step('months pass', {
    choices: { months: fc.integer({ min: 1, max: 4 }) },
    async run(model, { months }) {
      for (let month = 0; month < months; month++) {
        if (model.logins['admin']?.endsMs !== undefined) await renewAdmin(model, connect(model).vault);
        await model.site.pass(monthMs);
        await logIn(model);
      }
    },
  }),
];
