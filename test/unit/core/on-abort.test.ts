import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { onAbort } from '../../../src/core/on-abort.ts';
import { waitFor } from '../../../src/core/wait.ts';

it('concurrent waitFor calls share one abort listener, which is removed after the last', async () => {
  const { signal } = new AbortController();
  const work = new Promise(resolve => setImmediate(resolve));
  const waiting = Array.from({ length: 20 }, () => waitFor(work, { signal, where: 'test' }));
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  await Promise.all(waiting);
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

it('onAbort calls each callback once, except those that have unsubscribed', () => {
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
