// @module-tag heavy

import { expect, it } from 'vitest';
import { runFinishingScript } from './run-finishing-script.ts';

it('background renewals and polls do not keep a finished process alive while the server hangs', async () => {
  expect(await runFinishingScript('silent')).toBe('finished\n');
});
