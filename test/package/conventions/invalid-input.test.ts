import { expect, it } from 'vitest';
import { findLeader } from '../../../src/cluster/find-leader.ts';
import { InvalidInputError } from '../../../src/core/errors.ts';
import type { Transport } from '../../../src/http/transport.ts';
import type { BootstrapRun } from '../../../src/lifecycle/bootstrap/bootstrap-run.ts';
import { findLockout } from '../../../src/lifecycle/bootstrap/changes/lockout.ts';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { watchCluster } from '../../../src/lifecycle/watch/watch-cluster.ts';
import { keepUnsealed } from '../../../src/seal/keep-unsealed.ts';
import { readKeyGeneration } from '../../../src/seal/key-generation/read-key-generation.ts';
import { generateRootToken } from '../../../src/seal/root-token/generate-root-token.ts';
import { untilReplicated } from '../../../src/seal/until-replicated.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { memoryStore } from '../../unit/seal/memory-store.ts';
import { openCluster } from '../../unit/seal/open-cluster.ts';

const mistake = new InvalidInputError('query', 'is a mistake of the caller');

/** Rejects the requests to a path from the `first` one on, as the client does for invalid input. */
function rejecting(path: RegExp, first = 1): (send: Transport) => Transport {
  let count = 0;
  return send => async request => {
    if (path.test(request.path) && ++count >= first) throw mistake;
    return await send(request);
  };
}

/** A token that was read from a file with its line break. */
const untrimmed = { current: () => 'hvs.token\n' };
const aboutToken = { code: 'INVALID_INPUT', where: 'token' };

it('findLeader throws INVALID_INPUT for an invalid token, not NO_ACTIVE_NODE', async () => {
  const vault = openCluster().vault.withAuthority(untrimmed);
  expect(await failure(findLeader(vault))).toMatchObject(aboutToken);
});

it('watchCluster throws INVALID_INPUT for an invalid token, instead of reporting nodes as down', async () => {
  const events = watchCluster(openCluster().vault.withAuthority(untrimmed))[Symbol.asyncIterator]();
  expect(await failure(events.next())).toMatchObject(aboutToken);
});

it('keepUnsealed emits a "failed" event for an invalid token, instead of treating the node as unreachable', async () => {
  let polls = 0;
  const stop = new AbortController();
  const vault = openCluster().vault.withAuthority({
    current() {
      if (++polls > 30) stop.abort('no event');
      return untrimmed.current();
    },
  });
  const onEvent = (event: unknown): void => stop.abort(event);
  await keepUnsealed(vault, { shares: [], hold: () => false, signal: stop.signal, onEvent });
  expect(stop.signal.reason).toMatchObject({ type: 'failed', error: aboutToken });
});

it('readKeyGeneration rethrows INVALID_INPUT from its snapshot request, instead of returning a result without a generation', async () => {
  const { vault } = openCluster(rejecting(/raft\/snapshot$/));
  expect(await failure(readKeyGeneration(await findLeader(vault)))).toBe(mistake);
});

it('generateRootToken rethrows INVALID_INPUT from submitting the last key share, without warning that a root token may be lost', async () => {
  const { vault, keys } = openCluster(rejecting(/\/update$/, 3));
  expect(await failure(generateRootToken(vault, keys))).toBe(mistake);
});

it.each([
  ['submitting an old key share', /\/update$/],
  ['verifying a new key share', /\/verify$/],
])('rekeyCluster rethrows INVALID_INPUT from %s, instead of assuming a leader change', async (_, path) => {
  const { vault, keys } = openCluster(rejecting(path));
  const plan = {
    backup: false as const,
    secret_shares: 5,
    secret_threshold: 3,
    shares: keys,
    keyStore: memoryStore(),
  };
  expect(await failure(rekeyCluster(vault, plan))).toBe(mistake);
});

it('rekeyCluster emits the step "not-cancelled" if INVALID_INPUT prevents it from cancelling the rekey', async () => {
  let isBroken = false;
  const { vault, keys } = openCluster(send => async request => {
    isBroken ||= request.path.endsWith('/update');
    if (isBroken) throw mistake;
    return await send(request);
  });
  const events: unknown[] = [];
  const plan = {
    backup: false as const,
    secret_shares: 5,
    secret_threshold: 3,
    shares: keys,
    keyStore: memoryStore(),
  };
  await failure(rekeyCluster(vault, plan, { onEvent: event => events.push(event) }));
  expect(events).toContainEqual(expect.objectContaining({ step: 'not-cancelled', detail: mistake.message }));
});

it('a bootstrap rethrows INVALID_INPUT from its check that a policy change does not lock the caller out', async () => {
  const run = { plan: { policies: { admin: '' } }, call: { timeoutMs: -1 } } as unknown as BootstrapRun;
  expect((await failure(findLockout(run, openCluster().vault))).code).toBe('INVALID_INPUT');
});

it('untilReplicated reports every node as not caught up ("missed") for an invalid token, instead of throwing', async () => {
  const vault = openCluster().vault.withAuthority(untrimmed);
  expect(await untilReplicated(vault)).toEqual({ missed: vault.nodes, isComplete: false });
});

it('token.create rejects a role_name in the request, unless the role is given too', async () => {
  const { token } = openCluster().vault.auth;
  await token.roles.write('ci', { allowed_policies: ['app'] });
  captureWarnings();
  const request = { ttl: '1h', role_name: 'ci' } as const;
  expect(await failure(token.create(request))).toMatchObject({ where: 'request.role_name' });
  expect((await token.create(request, { role: 'ci' })).policies).toContain('app');
  const withPolicies = token.create({ ...request, policies: ['web'] });
  expect(await failure(withPolicies)).toMatchObject({ where: 'request.role_name' });
});
