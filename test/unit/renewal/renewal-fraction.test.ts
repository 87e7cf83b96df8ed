import { describe, expect, it } from 'vitest';
import { appRole, openSession } from '../../../src/index.ts';
import type { PlainRenewalEvent } from '../../../src/renewal/event.ts';
import { initialRenewal } from '../../../src/renewal/state.ts';
import { step } from '../../../src/renewal/step.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { renewalConfig } from '../../../src/session/session-options.ts';
import { onFake } from '../node/certificates/on-fake.ts';

const hour = 3_600_000;
const method = appRole({ roleId: 'app', secretId: 'app-secret' });

it('a session, a lease and a certificate renew after renewalFraction of their TTL', async () => {
  const { fake, clock, root, open } = await onFake();
  fake.stubEngine('database', { handle: () => ({ data: {}, lease: { ttl: '1h' } }) });
  await root.write('auth/approle/role/app', { token_ttl: '1h' });
  const seen: string[] = [];
  const options = { renewalFraction: 0.25, onEvent: ({ type }: { type: string }) => void seen.push(type) };
  await using _session = await openSession(root, method, options);
  await new LeaseSet(root, options).issue('database/creds/app');
  const tls = await open({ renewalFraction: 0.25 });
  expect((Number(tls.health().renewsAt) - clock.nowMs()) / hour).toBeCloseTo(0.25);
  await clock.advance(0.24 * hour);
  expect(seen).toEqual(['login', 'issued']);
  await clock.advance(0.02 * hour);
  expect(seen).toEqual(['login', 'issued', 'renewed', 'renewed']);
});

it('a session, a LeaseSet and a certificate reject a renewalFraction outside 0.1 to 0.75', async () => {
  const { root, open } = await onFake();
  const message = 'must be a number from 0.1 to 0.75';
  for (const renewalFraction of [0, 0.09, 0.76, 50, Number.NaN, '0.5' as never]) {
    await expect(openSession(root, method, { renewalFraction })).rejects.toThrow(message);
    await expect(open({ renewalFraction })).rejects.toThrow(message);
    expect(() => new LeaseSet(root, { renewalFraction })).toThrow(message);
  }
});

/** Returns the logins and renewals during one TTL. Nothing is granted beyond `endMs`. */
function requests(
  renewalFraction: number | undefined,
  { ttlMs = hour, maxTtlMs = 99 * hour, endMs = 99 * hour, renewable = true, latencyMs = 0, phase = 0 },
  hasWarnings = true,
): string[] {
  const config = renewalConfig({ renewalFraction }, () => phase);
  const sent: string[] = [];
  let [state, atMs, loginMs] = [initialRenewal, 0, 0];
  let event: PlainRenewalEvent = { type: 'open' };
  while (atMs < ttlMs - 100 && sent.length < 100) {
    state = step(state, { ...event, atMs, jitter: 0, waiting: false }, config).state;
    const { work } = state;
    if (work === undefined) {
      [event, atMs] = [{ type: 'tick' }, state.wakeMs];
      continue;
    }
    sent.push(work.kind);
    if (work.kind === 'login') loginMs = atMs;
    const leftMs = Math.min(ttlMs, loginMs + maxTtlMs - atMs, endMs - atMs);
    const grant = {
      sentMs: atMs,
      ttlMs: leftMs,
      warnsOfMaximum: hasWarnings && leftMs < ttlMs,
      renewable,
      uses: undefined,
      batch: !renewable,
      replaceable: true,
    };
    event = { type: `${work.kind}Done`, work: work.id, grant };
    atMs += latencyMs;
  }
  return sent;
}

describe('the lowest renewalFraction causes no loop', () => {
  it.each([
    ['a renewable token', {}, 12],
    ['a batch token', { renewable: false }, 12],
    ['a token at its maximum TTL', { maxTtlMs: hour }, 12],
    ['a TTL of one second', { ttlMs: 1000 }, 2],
    ['a server that takes longer than that fraction', { ttlMs: 60_000, latencyMs: 8000 }, 5],
    ['a certificate that expires with its issuer', { endMs: hour, renewable: false }, 13],
    ['a lease that expires with its batch token', { endMs: hour }, 14],
  ])('with %s', (_, server, count) => {
    expect(requests(0.1, server)).toHaveLength(count);
  });

  it.each([{ maxTtlMs: hour }, { endMs: hour }])('if a gateway drops the warnings (%j)', server => {
    const tokens = requests(0.1, server, false).join(' ').split('login');
    expect(tokens).toHaveLength(requests(0.1, server).join().split('login').length);
    expect(Math.max(...tokens.map(sent => sent.split('renew').length - 1))).toBe(2);
  });
});

it('the highest renewalFraction still renews, instead of logging in', () => {
  expect(requests(0.75, { phase: 1 })).toEqual(['login', 'renew']);
});
