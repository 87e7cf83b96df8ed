import { expect, it } from 'vitest';
import { systemClock } from '../../../src/core/clock.ts';
import { pollUntil } from '../../../src/core/poll.ts';
import { sleep } from '../../../src/core/wait.ts';

it('thirty sleep and pollUntil calls on one signal cause no MaxListenersExceededWarning', async () => {
  const warnings: string[] = [];
  const onWarning = ({ name }: Error): void => void warnings.push(name);
  process.on('warning', onWarning);
  const controller = new AbortController();
  const { signal } = controller;
  const waits = Array.from({ length: 15 }, () => [
    sleep(systemClock, 60_000, { signal }),
    pollUntil(
      () => new Promise<boolean>(() => {}),
      done => done,
      {
        clock: systemClock,
        where: 'test',
        timeoutMs: 60_000,
        intervalMs: 100,
        signal,
        missing: () => 'nothing',
      },
    ),
  ]).flat();
  await new Promise(resolve => setTimeout(resolve, 20));
  controller.abort();
  const outcomes = await Promise.allSettled(waits);
  process.off('warning', onWarning);
  expect(warnings).toEqual([]);
  expect(
    outcomes.map(outcome => (outcome.status === 'rejected' ? outcome.reason.code : outcome.status)),
  ).toEqual(Array(30).fill('ABORTED'));
});
