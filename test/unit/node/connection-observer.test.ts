import { once } from 'node:events';
import { Agent, request } from 'node:http';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { closeWhenIdle } from '../../../src/node/transport/close-when-idle.ts';
import { ConnectionObserver } from '../../../src/node/transport/connection-observer.ts';
import { sweepEveryMs } from '../../../src/node/transport/keep-alive.ts';
import { loopback } from './loopback.ts';

it.each([
  ['the peer', 'unexpected'],
  ["the client's sweep", 'routine'],
])('an idle connection that %s closes early is reported as %s', async (closer, cause) => {
  let peer!: Socket;
  const { origin } = await loopback(({ socket }, response) => {
    peer = socket;
    response.writeHead(200, { connection: 'keep-alive' }).end();
  });
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const closed = Promise.withResolvers();
  const observer = new ConnectionObserver({ responded() {}, closed: closed.resolve });
  const agent = closeWhenIdle(new Agent({ keepAlive: true }));
  const now = vi.spyOn(performance, 'now');
  // The connection survives an idle time that is longer than two sweeps.
  for (const nowMs of [0, 3 * sweepEveryMs]) {
    now.mockReturnValue(nowMs);
    const outgoing = request(origin, { agent });
    observer.observe(outgoing);
    await text((await once(outgoing.end(), 'response'))[0]);
    await setImmediate();
  }
  if (closer === 'the peer') peer.end();
  else vi.advanceTimersByTime(2 * sweepEveryMs);
  expect(await closed.promise).toBe(cause);
});
