import { beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { isVaultError } from '../../src/core/errors.ts';
import { findRootTokens } from '../../src/seal/root-token/find-root-tokens.ts';
import { failure, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, sharedCluster, unique } from './shared.ts';
import type { SubjectNode } from './target.ts';

let subject: ReadySubject;
let mount: string;
beforeAll(async () => {
  subject = await sharedCluster();
  mount = unique('kv1');
  await (await leader()).sys.mounts.enable(mount, { type: 'kv' });
});

async function leader(): Promise<VaultClient> {
  return subject.root.withNode((await subject.active()).address);
}

/** Waits until autopilot counts every node as healthy again. */
async function healthy(): Promise<void> {
  await subject.eventually('the cluster is healthy', async () => {
    const state = await (await leader()).raft.autopilot.state();
    return state?.healthy === true && state.voters.length === subject.nodes.length;
  });
}

async function revive(node: SubjectNode): Promise<void> {
  await node.start();
  await subject.unseal(node);
}

describe('sys.stepDown', () => {
  it('needs sudo', async () => {
    const { client_token } = await (await leader()).auth.token.create({ policies: ['default'], ttl: '10m' });
    const limited = subject.at(await subject.active()).withToken(client_token);
    await responseError('PERMISSION_DENIED', limited.sys.stepDown());
  });

  it('makes another node active, and a client that knows all nodes fails over to it', async () => {
    const before = await subject.active();
    await subject.root.withNode(before.address).sys.stepDown();
    const after = await subject.eventually('another is active', async () => {
      const now = await subject.active();
      return now !== before && now;
    });
    expect(after.id).not.toBe(before.id);
    const kv = subject.root.kv1(mount);
    await subject.eventually('it can be written', async () => {
      await kv.write('after-step-down', { n: 1 });
      return true;
    });
    expect(await (await leader()).kv1(mount).read('after-step-down')).toEqual({ n: 1 });
    expect((await subject.at(before).sys.health()).state).toBe('standby');
    await subject.passTime(10_000); // The old leader stays out of elections for this long.
  });
});

describe('when a node is killed', () => {
  it('the loss of the leader causes NO_ACTIVE_NODE until the standbys elect a new one', async () => {
    const dead = await subject.active();
    const rest = subject.nodes.filter(node => node !== dead);
    await (await leader()).kv1(mount).write('before', { n: 1 });
    const once = subject.connect({ token: subject.rootToken, retry: { attempts: 1 } });
    await dead.kill();

    const unreachable = await failure(once.withNode(dead.address).sys.health());
    expect(unreachable).toMatchObject({
      name: 'RequestFailedError',
      code: 'NETWORK',
      unsent: true,
      retryable: true,
    });
    expect(unreachable.message).toBe(
      `GET /sys/health: ${dead.address}: ECONNREFUSED (nothing was sent; check that the server is running and the address is right)`,
    );

    const [other] = rest as [SubjectNode];
    const noLeader = await failure(
      once.withNode(other.address).sys.policies.write(unique('p'), 'path "a" {}'),
    );
    expect(noLeader.code).toBe('NO_ACTIVE_NODE');
    expect(noLeader.retryable).toBe(true);
    expect(noLeader.message).toMatch(
      /which cannot be reached; an election is probably under way(?:; the request may have been applied before that)?$|an election is under way, or too few nodes/,
    );

    const kv = subject.root.kv1(mount);
    await subject.eventually('it can be written again', async () => {
      await kv.write('after', { n: 2 }, { timeoutMs: 5000 });
      return true;
    });
    expect(await kv.read('before')).toEqual({ n: 1 });
    expect(await subject.active()).not.toBe(dead);

    await revive(dead);
    await healthy();
    expect((await subject.at(dead).sys.health()).state).toBe('standby');
  });

  it('the client fails over from a dead standby and does not retry it', async () => {
    const [dead] = await subject.standbys();
    const node = dead as SubjectNode;
    const others = subject.nodes.filter(one => one !== node).map(one => one.address);
    await node.kill();
    const events: string[] = [];
    const vault = subject.connect({
      address: node.address,
      nodes: others,
      token: subject.rootToken,
      onEvent: event => events.push(event.type === 'failure' ? event.code : event.type),
    });
    expect((await vault.auth.token.lookupSelf()).policies).toEqual(['root']);
    expect((await vault.auth.token.lookupSelf()).policies).toEqual(['root']);
    expect(events).toEqual(['NETWORK', 'retry', 'response', 'response']);
    await revive(node);
    await healthy();
  });
});

describe('when a node hangs', () => {
  it('a request to it throws TIMEOUT, or ABORTED if aborted, and a client that knows all nodes fails over', async () => {
    const [standby] = await subject.standbys();
    const node = standby as SubjectNode;
    const one = subject.connect({ token: subject.rootToken, retry: { attempts: 1 } });
    await node.pause();
    try {
      const begun = performance.now();
      const late = await failure(one.withNode(node.address).sys.sealStatus({ timeoutMs: 300 }));
      expect(performance.now() - begun).toBeLessThan(3000);
      expect(late).toMatchObject({
        name: 'RequestFailedError',
        code: 'TIMEOUT',
        retryable: true,
        unsent: false,
      });
      expect(late.message).toBe(
        `GET /sys/seal-status: ${node.address}: no response within 300 ms; check the server and the network, or raise "timeoutMs" of this request, unless a procedure has set it`,
      );

      const reason = new Error('the caller changed its mind');
      const controller = new AbortController();
      const call = failure(one.withNode(node.address).sys.sealStatus({ signal: controller.signal }));
      setTimeout(() => controller.abort(reason), 50);
      const aborted = await call;
      expect(aborted).toMatchObject({ name: 'RequestFailedError', code: 'ABORTED', retryable: false });
      expect(aborted.cause).toBe(reason);
      expect(aborted.message).toBe(
        `GET /sys/seal-status: aborted by the caller while waiting for ${node.address}`,
      );

      const all = subject.connect({
        address: node.address,
        nodes: subject.nodes.map(({ address }) => address),
        token: subject.rootToken,
        timeoutMs: 500,
      });
      expect((await all.auth.token.lookupSelf()).policies).toEqual(['root']);
    } finally {
      node.resume();
    }
    await healthy();
  });
});

describe('a cluster without a quorum', () => {
  it('throws NO_ACTIVE_NODE for writes, responds to health checks, and keeps its data when the quorum returns', async () => {
    await (await leader()).kv1(mount).write('survives', { n: 1 });
    const survivor = await subject.active();
    const dead = subject.nodes.filter(node => node !== survivor);
    for (const node of dead) await node.kill();
    const once = subject.connect({ token: subject.rootToken, retry: { attempts: 1 } });
    const at = once.withNode(survivor.address);
    await subject.eventually(
      'the survivor is no longer active',
      async () => (await at.sys.health()).state !== 'active',
    );
    const health = await at.sys.health();
    expect(['standby', 'standby-without-active']).toContain(health.state);
    expect(health.sealed).toBe(false);
    const error = await failure(at.kv1(mount).write('lost', { n: 1 }, { timeoutMs: 5000 }));
    expect(isVaultError(error, 'NO_ACTIVE_NODE'), error.message).toBe(true);
    const alone = await at.sys.leader();
    expect(alone.is_self ?? false).toBe(false);
    expect((await at.sys.sealStatus()).sealed).toBe(false);

    for (const node of dead) await node.start();
    for (const node of dead) await subject.unseal(node);
    await subject.eventually('it can be read', async () => {
      return (await subject.root.kv1(mount).read('survives', { timeoutMs: 5000 }))['n'] === 1;
    });
    await healthy();
    await responseError('NOT_FOUND', (await leader()).kv1(mount).read('lost'));
    expect(fact('rootToken').test(subject.rootToken)).toBe(true);
  });
});

it('a procedure reports a frozen leader through onProgress, and ends at its signal', async () => {
  await healthy();
  const node = await subject.active();
  const controller = new AbortController();
  await node.pause();
  try {
    const search = findRootTokens(subject.root.withNode(node.address), {
      signal: controller.signal,
      onProgress: ({ problem }) => controller.abort(problem),
    });
    expect(await failure(search)).toMatchObject({
      code: 'ABORTED',
      cause: `${node.address} has not responded for 3 s`,
    });
  } finally {
    await node.resume();
  }
  await healthy();
});

describe('after an outage in which only one node responded', () => {
  it('a client uses the others as soon as they are back, if that node dies', async () => {
    const survivor = await subject.active();
    const others = subject.nodes.filter(node => node !== survivor);
    const vault = subject.connect({
      address: survivor.address,
      nodes: others.map(node => node.address),
      token: subject.rootToken,
      retry: { forMs: 2000 },
      clock: subject.clock,
    });
    await vault.auth.token.lookupSelf();
    for (const node of others) await node.kill();
    for (const node of others) await node.start();
    await subject.eventually('it steps down', async () => !(await subject.at(survivor).sys.leader()).is_self);
    // After these 36 seconds without a leader, the next regular search is due only after the election.
    for (let call = 0; call < 18; call++) await failure(vault.sys.policies.write(unique('p'), '# empty'));

    await survivor.kill();
    for (const node of others) await subject.unseal(node);
    await subject.eventually('both serve requests', () =>
      Promise.all(
        others.map(node => subject.root.withNode(node.address).sys.policies.write('back', '# empty')),
      ),
    );
    expect((await vault.auth.token.lookupSelf()).policies).toEqual(['root']);
    await revive(survivor);
    await healthy();
  }, 180_000);
});
