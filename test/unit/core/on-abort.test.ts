import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { onAbort } from '../../../src/core/on-abort.ts';
import { waitFor } from '../../../src/core/wait.ts';

it('a signal that many listen to has one listener, and none when nobody does', async () => {
  const { signal } = new AbortController();
  const work = new Promise(resolve => setImmediate(resolve));
  const waiting = Array.from({ length: 20 }, () => waitFor(work, { signal, where: 'test' }));
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  await Promise.all(waiting);
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

it('all who listen to a signal are called once, except those who have stopped', () => {
  const controller = new AbortController();
  const calls: string[] = [];
  onAbort(controller.signal, () => calls.push('first'));
  const stop = onAbort(controller.signal, () => calls.push('second'));
  onAbort(controller.signal, () => calls.push('third'));
  stop();
  controller.abort();
  controller.abort();
  expect(calls).toEqual(['first', 'third']);
});
