import * as fc from 'fast-check';
import type { Step } from '../../fidelity/scenario.ts';
import { body, counts, durations, flags, stepsBy } from './values.ts';

/** A raft node that was initialized with three shares and unsealed with two of them. */
export const unsealedPreamble: readonly Step[] = [
  {
    do: 'PUT sys/init',
    as: '',
    body: { secret_shares: 3, secret_threshold: 2 },
    save: { k1: 'keys.0', k2: 'keys.1', k3: 'keys_base64.2', root: 'root_token' },
  },
  { do: 'PUT sys/unseal', as: '', body: { key: named('k1') } },
  { do: 'PUT sys/unseal', as: '', body: { key: named('k3') } },
  { do: 'GET sys/health', as: '', until: { status: 200 } },
  { do: 'POST sys/mounts/kv', body: { type: 'kv', options: { version: '1' } } },
  { do: 'POST auth/token/create', body: { policies: ['default'] }, save: { t1: 'auth.client_token' } },
];

/** Refers to the value that a step saved under this name. */
function named(name: string): string {
  return `\${${name}}`;
}

const junkKeys = ['', 'zz', '00ff', '00'.repeat(33), `${'11'.repeat(32)}ff`, 'AAAA', `${'00'.repeat(40)}`];
const key: fc.Arbitrary<unknown> = fc.oneof(
  { arbitrary: fc.constantFrom('k1', 'k2', 'k3').map(named), weight: 12 },
  { arbitrary: fc.constantFrom<unknown>(...junkKeys, 5, null), weight: 1 },
);
/** The nonce of a ceremony of this kind: almost always the right one. */
const nonceOf = (name: string): fc.Arbitrary<unknown> =>
  fc.oneof(
    { arbitrary: fc.constant(named(name)), weight: 10 },
    { arbitrary: fc.constantFrom<unknown>('x', '', 5), weight: 1 },
  );

const newShares = fc.oneof(
  {
    arbitrary: fc.constantFrom<readonly [unknown, unknown]>([1, 1], [3, 2], [3, 2], [3, 3], [2, 2]),
    weight: 6,
  },
  { arbitrary: fc.tuple(counts, counts), weight: 1 },
);
const pgpKeys = fc.oneof(
  { arbitrary: fc.constantFrom<unknown>([], null), weight: 4 },
  { arbitrary: fc.constantFrom<unknown>(['aaaa'], ['a', 'b', 'c'], ['!!'], 'x', 5), weight: 1 },
);
const sharesBody = (more: Readonly<Record<string, fc.Arbitrary<unknown>>>): fc.Arbitrary<object> =>
  fc
    .tuple(newShares, body({ ...more, pgp_keys: pgpKeys }))
    .map(([[secret_shares, secret_threshold], rest]) => ({
      secret_shares,
      secret_threshold,
      ...rest,
    }));
const caller: fc.Arbitrary<string | undefined> = fc.oneof(
  { arbitrary: fc.constant(undefined), weight: 16 },
  { arbitrary: fc.constantFrom('', 'junk', named('t1')), weight: 1 },
);
const step = stepsBy(caller);

/** For endpoints that need no token, whether the node is sealed or not. */
const bare: Partial<Step> = { as: '' };

const seals: readonly fc.Arbitrary<Step>[] = [
  step('PUT', 'sys/unseal', body({ key }, ['key']), bare),
  step('PUT', 'sys/unseal', body({ key }, ['key']), bare),
  step('POST', 'sys/unseal', body({ key, migrate: flags, reset: flags }, ['key']), bare),
  step('PUT', 'sys/unseal', fc.constantFrom<unknown>({ reset: true }, {}, { reset: 'x' }), bare),
  step('PUT', 'sys/seal'),
  step('GET', fc.constantFrom('sys/seal-status', 'sys/init', 'sys/leader', 'sys/health'), undefined, bare),
  step(
    'GET',
    fc.constantFrom(
      'sys/health?sealedcode=299&uninitcode=298',
      'sys/health?activecode=abc',
      'sys/health?standbyok=true&activecode=299',
    ),
    undefined,
    bare,
  ),
  step('HEAD', 'sys/health', undefined, bare),
  step('GET', fc.constantFrom('sys/mounts', 'sys/key-status', 'auth/token/lookup-self', 'sys/nowhere')),
];

const init = step('PUT', 'sys/init', sharesBody({ stored_shares: counts }), {
  as: '',
  save: { k1: 'keys.0', k2: 'keys.1', k3: 'keys_base64.2', root: 'root_token' },
});

/** The new shares, where there are that many. */
const newKeys = (at: string): Readonly<Record<string, string>> => ({
  k1: `${at}keys.0`,
  k2: `${at}keys.1`,
  k3: `${at}keys_base64.2`,
});

const rekeys: readonly fc.Arbitrary<Step>[] = [
  step('POST', 'sys/rekey/init', sharesBody({ require_verification: flags, backup: flags }), {
    save: { n1: 'nonce' },
  }),
  step('GET', fc.constantFrom('sys/rekey/init', 'sys/rekey/verify', 'sys/rekey/backup')),
  step('POST', 'sys/rekey/update', body({ key, nonce: nonceOf('n1') }, ['key', 'nonce']), {
    save: { ...newKeys(''), v1: 'verification_nonce' },
  }),
  step('POST', 'sys/rekey/update', body({ key, nonce: nonceOf('n1') }, ['key', 'nonce']), {
    save: { ...newKeys(''), v1: 'verification_nonce' },
  }),
  step('POST', 'sys/rekey/verify', body({ key, nonce: nonceOf('v1') }, ['key', 'nonce'])),
  step('DELETE', fc.constantFrom('sys/rekey/init', 'sys/rekey/init', 'sys/rekey/verify', 'sys/rekey/backup')),
  step('DELETE', 'sys/rekey/init', body({ nonce: nonceOf('n1') }, ['nonce'])),
];

const rotations: readonly fc.Arbitrary<Step>[] = [
  step('POST', 'sys/rotate/root/init', sharesBody({ require_verification: flags, backup: flags }), {
    save: { n2: 'data.nonce' },
  }),
  step('GET', fc.constantFrom('sys/rotate/root/init', 'sys/rotate/root/verify', 'sys/rotate/root/backup')),
  step('POST', 'sys/rotate/root/update', body({ key, nonce: nonceOf('n2') }, ['key', 'nonce']), {
    save: { ...newKeys('data.'), v2: 'data.verification_nonce' },
  }),
  step('POST', 'sys/rotate/root/update', body({ key, nonce: nonceOf('n2') }, ['key', 'nonce']), {
    save: { ...newKeys('data.'), v2: 'data.verification_nonce' },
  }),
  step('POST', 'sys/rotate/root/verify', body({ key, nonce: nonceOf('v2') }, ['key', 'nonce'])),
  step('DELETE', fc.constantFrom('sys/rotate/root/init', 'sys/rotate/root/verify', 'sys/rotate/root/backup')),
  step('PUT', fc.constantFrom('sys/rotate', 'sys/rotate/keyring')),
  step('GET', fc.constantFrom('sys/rotate/config', 'sys/rotate/keyring/config')),
  step(
    'POST',
    fc.constantFrom('sys/rotate/config', 'sys/rotate/keyring/config'),
    body({ interval: durations, enabled: flags, max_operations: counts }),
  ),
];

const otp = fc.constantFrom<unknown>(
  'abcdefghijklmnopqrstuvwxyz01',
  'abcdefghijklmnopqrstuvwxyz',
  'abc',
  '',
  7,
);
const roots: readonly fc.Arbitrary<Step>[] = [
  step('POST', 'sys/generate-root/attempt', body({ otp, pgp_key: fc.constantFrom<unknown>('', '!!') }), {
    save: { n3: 'nonce' },
  }),
  step(
    'POST',
    'sys/generate-root-token/attempt',
    body({ otp, pgp_key: fc.constantFrom<unknown>('', '!!') }),
    {
      save: { n4: 'data.nonce' },
    },
  ),
  step('GET', fc.constantFrom('sys/generate-root/attempt', 'sys/generate-root-token/attempt')),
  step('POST', 'sys/generate-root/update', body({ key, nonce: nonceOf('n3') }, ['key', 'nonce'])),
  step('POST', 'sys/generate-root-token/update', body({ key, nonce: nonceOf('n4') }, ['key', 'nonce'])),
  step('DELETE', fc.constantFrom('sys/generate-root/attempt', 'sys/generate-root-token/attempt')),
];

const raft: readonly fc.Arbitrary<Step>[] = [
  step('GET', fc.constantFrom('sys/storage/raft/configuration', 'sys/storage/raft/autopilot/configuration')),
  step(
    'POST',
    'sys/storage/raft/autopilot/configuration',
    body({
      cleanup_dead_servers: flags,
      last_contact_threshold: durations,
      dead_server_last_contact_threshold: durations,
      server_stabilization_time: durations,
      max_trailing_logs: counts,
      min_quorum: counts,
      disable_upgrade_migration: flags,
    }),
  ),
  step(
    'POST',
    fc.constantFrom('sys/storage/raft/remove-peer', 'sys/storage/raft/promote', 'sys/storage/raft/demote'),
    body({ server_id: fc.constantFrom<unknown>('nope', '', 5, null) }),
  ),
  step(
    'POST',
    'sys/storage/raft/join',
    body({
      leader_api_addr: fc.constantFrom<unknown>('http://127.0.0.1:0', '', 5),
      retry: fc.constantFrom<unknown>(false, null),
      non_voter: flags,
      leader_ca_cert: fc.constantFrom<unknown>('', 'x'),
    }),
    bare,
  ),
  step('POST', 'sys/storage/raft/bootstrap/challenge', body({ server_id: fc.constant('nodeX') }), bare),
  step('POST', 'sys/storage/raft/bootstrap/answer', body({ server_id: fc.constant('nodeX') }), bare),
  step('HEAD', 'sys/storage/raft/snapshot'),
];

const data: readonly fc.Arbitrary<Step>[] = [
  step('PUT', fc.constantFrom('kv/a', 'kv/b/c'), fc.constantFrom<unknown>({ a: 1 }, { a: 'x', b: null })),
  step('GET', fc.constantFrom('kv/a', 'kv/b/c')),
  step('LIST', fc.constantFrom('kv', 'kv/b')),
  step('DELETE', fc.constantFrom('kv/a', 'kv/b/c')),
  step('POST', 'auth/token/create', body({ policies: fc.constant(['default']) }), {
    save: { t1: 'auth.client_token' },
  }),
];

const stepDown = step('PUT', 'sys/step-down');

/** Any step that initializes, unseals, seals or rekeys one raft node. */
export function lifecycleStep(initialized: boolean): fc.Arbitrary<Step> {
  return fc
    .tuple(
      fc.oneof(
        { arbitrary: fc.oneof(...seals), weight: 10 },
        { arbitrary: init, weight: initialized ? 1 : 5 },
        { arbitrary: fc.oneof(...rekeys), weight: 6 },
        { arbitrary: fc.oneof(...rotations), weight: 6 },
        { arbitrary: fc.oneof(...roots), weight: 6 },
        { arbitrary: fc.oneof(...raft), weight: 6 },
        { arbitrary: fc.oneof(...data), weight: 4 },
        { arbitrary: stepDown, weight: initialized ? 1 : 0 },
      ),
      fc.integer({ min: 0, max: 40 }),
      fc.constantFrom('GET', 'LIST', 'PUT', 'DELETE', 'PATCH', 'HEAD'),
    )
    .map(([drawn, odd, method]) => (odd === 0 ? byMethod(drawn, method) : drawn));
}

/** The same step with another HTTP method. */
export function byMethod({ do: what, body: content, ...rest }: Step, method: string): Step {
  const path = what.slice(what.indexOf(' ') + 1);
  const bodiless = method === 'GET' || method === 'HEAD' || content === undefined;
  return { ...rest, do: `${method} ${path}`, ...(!bodiless && { body: content }) };
}
