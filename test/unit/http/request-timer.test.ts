import { expect, it } from 'vitest';
import { backgroundController } from '../../../src/core/background.ts';
import { RequestTimer } from '../../../src/http/request-timer.ts';

const timersThatKeepAlive = (): number =>
  process.getActiveResourcesInfo().filter(kind => kind === 'Timeout').length;

it.each([
  ['keeps the process alive while it is pending', undefined, 1],
  ['does not keep the process alive if it is a background request', backgroundController().signal, 0],
])('a request without a timeout %s', (_, signal, expected) => {
  const before = timersThatKeepAlive();
  const timer = new RequestTimer({ timeoutMs: Number.POSITIVE_INFINITY, signal, abort() {} });
  timer.refresh();
  const during = timersThatKeepAlive() - before;
  timer.stop();
  expect([during, timersThatKeepAlive() - before]).toEqual([expected, 0]);
});
