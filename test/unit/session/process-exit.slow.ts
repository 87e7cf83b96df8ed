import { expect, it } from 'vitest';
import { runFinishingScript } from './run-finishing-script.ts';

it.concurrent.each([
  ['an outage in which two nodes hang', 'silent', { hasTwoNodes: true }],
  ['an election', 'election', {}],
] as const)(
  'background renewals and polls do not keep a finished process alive during %s',
  async (_, outage, options) => {
    expect(await runFinishingScript(outage, options)).toBe('finished\n');
  },
);

it.concurrent('watchSecret keeps a process alive until its session is closed', async () => {
  expect(await runFinishingScript('silent', { watches: true })).toBe('finished\nclosed\n');
});
