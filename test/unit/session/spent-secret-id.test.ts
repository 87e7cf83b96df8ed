import { expect, it } from 'vitest';
import { appRole, openSession, type SessionEvent, VaultClient } from '../../../src/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { networkError, scriptedTransport } from '../http/scripted-transport.ts';

it.each([
  ['timed out', true, undefined],
  ['lost its connection', true, networkError('ECONNRESET')],
  ["got a gateway's 504", true, { status: 504, body: 'Gateway Timeout' }],
  ['could not connect', false, networkError('ECONNREFUSED')],
  ['found the server sealed', false, { status: 503, body: { errors: ['Vault is sealed'] } }],
])('the rejection of a secret ID mentions an earlier login that %s: %s', async (_, mentions, first) => {
  const clock = new VirtualClock();
  const rejection = scriptedTransport({ status: 400, body: { errors: ['invalid role or secret ID'] } });
  let logins = 0;
  const vault = new VaultClient({
    address: 'http://node1:8200',
    clock,
    transport(request) {
      if (!request.path.endsWith('/login') || logins++ > 0) return rejection(request);
      if (first) return scriptedTransport(first)(request);
      return new Promise((_, reject) => request.signal?.addEventListener('abort', reject));
    },
  });
  const events: SessionEvent[] = [];
  const options = { openWithinMs: 0, onEvent: (event: SessionEvent) => events.push(event) };
  await using _session = await openSession(vault, appRole({ roleId: 'app', secretId: 'canary' }), options);
  await clock.advance(60_000);
  expect(events[0]).toMatchObject({
    message: expect.stringContaining(first ? 'login' : 'http://node1:8200 has not responded'),
  });
  const rejections = events.flatMap(event => (event.type === 'login-failed' && event.refused ? event : []));
  expect(rejections.map(({ message, nextAt }) => [message.includes('may have used up'), nextAt])).toEqual([
    [mentions, undefined],
    [mentions, undefined],
  ]);
});
