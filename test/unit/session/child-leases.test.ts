import { expect, it } from 'vitest';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';

const lease = { body: { lease_id: `creds/app/${'a'.repeat(24)}.abcdef`, lease_duration: 7200, data: {} } };
const login = {
  body: { auth: { client_token: 'a', accessor: 'b', lease_duration: 3600, renewable: false } },
};
const denied = { status: 403, body: { errors: ['permission denied'] } };
const hang: Step = ({ signal }) =>
  new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)));

/** Each key is a part of the paths that get this response. */
async function open(responses: Record<string, Step> = {}) {
  const clock = new VirtualClock();
  const steps: Record<string, Step> = {
    login,
    creds: lease,
    health: { body: { version: '2.7.2' } },
    ...responses,
  };
  const paths: string[] = [];
  const vault = new VaultClient({
    address: 'http://vault:8200',
    clock,
    transport(request) {
      paths.push(request.path);
      const key = Object.keys(steps).findLast(part => request.path.includes(part));
      return scriptedTransport(steps[key ?? ''] ?? { status: 204 })(request);
    },
  });
  const failures: string[] = [];
  const session = await openSession(vault, appRole({ roleId: 'a', secretId: 'a' }), {
    onEvent: event => void (event.type === 'revoke-failed' && failures.push(event.code)),
  });
  const close = async () => {
    const outcome = session.close({ timeoutMs: 3000 }).catch(({ code }) => code);
    await clock.advance(3000);
    return await outcome;
  };
  return { clock, steps, session, paths, failures, close };
}

it('close() revokes a lease whose response arrives late', async () => {
  const { clock, steps, session, paths, failures, close } = await open();
  steps['creds'] = () => new Promise(resolve => clock.schedule(1400, () => resolve(lease)));
  const reading = session.vault.read('team/creds/app');
  await clock.advance(0);
  expect([await close(), failures]).toEqual([undefined, []]);
  await reading;
  expect(paths.slice(-2)).toEqual(['/v1/sys/leases/revoke', '/v1/auth/token/revoke-self']);
});

it.for<[string, Record<string, Step>, string | undefined, string[]]>([
  ['leases hang', { leases: hang }, undefined, ['TIMEOUT']],
  [
    'leases are denied, and the token hangs',
    { leases: denied, 'revoke-self': hang },
    'PERMISSION_DENIED',
    ['PERMISSION_DENIED', 'TIMEOUT'],
  ],
  [
    'leases are denied by OpenBao 2.7.3',
    { leases: denied, health: { body: { version: '2.7.3' } } },
    undefined,
    [],
  ],
])('close() ends in time and revokes the token if %s', async ([, responses, outcome, events]) => {
  const { session, paths, failures, close } = await open(responses);
  await session.vault.read('team/creds/app');
  expect([await close(), failures]).toEqual([outcome, events]);
  expect(paths).toContain('/v1/auth/token/revoke-self');
});

it('close() reports the leases that it has no token for, until they have expired', async () => {
  for (const [ms, events] of [
    [3_700_000, ['SESSION_CLOSED']],
    [7_300_000, []],
  ] as const) {
    const { clock, steps, session, failures, close } = await open();
    await session.vault.read('team/creds/app');
    steps['login'] = { status: 503, body: { errors: ['Vault is sealed'] } };
    await clock.advance(ms);
    expect([await close(), failures]).toEqual([undefined, events]);
  }
});
