import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { verifySnapshot } from '../../src/raft/archive/index.ts';
import { failure, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import type { SubjectNode } from './target.ts';

let subject: ReadySubject;
let leader: VaultClient;
let active: SubjectNode;
beforeAll(async () => {
  // Not the shared cluster: a restore leaves the standbys of OpenBao stale.
  subject = await startReady({ nodes: 3, timing: 'restore' });
  active = await subject.active();
  leader = subject.root.withNode(active.address);
});
afterAll(async () => await subject.stop());

async function bytesOf(stream: ReadableStream<Uint8Array>): Promise<Uint8Array> {
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** Waits until the restored data is served by the active node, which is unresponsive for some seconds. */
async function restored(at: ReadySubject, seen: () => Promise<boolean>): Promise<void> {
  await at.eventually('the restored data is served', async () => await seen(), { everyMs: 250 });
}

describe('a snapshot', () => {
  it('is complete and passes verifySnapshot', async () => {
    const snapshot = await bytesOf(await leader.raft.snapshot());
    const verdict = await verifySnapshot(snapshot);
    expect(verdict.problems).toEqual([]);
    expect(verdict.meta?.servers.map(({ id }) => id).sort()).toEqual(['node1', 'node2', 'node3']);
  });

  it('is streamed, and the stream can be cancelled midway', async () => {
    const stream = await leader.raft.snapshot();
    const reader = stream.getReader();
    const first = await reader.read();
    expect([...(first.value ?? []).slice(0, 2)]).toEqual([0x1f, 0x8b]);
    await reader.cancel();
    expect((await leader.sys.health()).state).toBe('active');
  });

  it('request throws ABORTED if its signal is already aborted', async () => {
    const error = await failure(leader.raft.snapshot({ signal: AbortSignal.abort() }));
    expect(error.code).toBe('ABORTED');
  });

  it('requested from a standby is complete', async () => {
    const [standby] = await subject.standbys();
    const through = subject.root.withNode(standby?.address ?? '');
    const verdict = await verifySnapshot(await bytesOf(await through.raft.snapshot()));
    expect(verdict.problems).toEqual([]);
  });

  it('cannot be taken or restored with the default policy', async () => {
    const { client_token } = await leader.auth.token.create({ policies: ['default'], ttl: '10m' });
    const limited = subject.at(active).withToken(client_token);
    await responseError('PERMISSION_DENIED', limited.raft.snapshot());
    await responseError('PERMISSION_DENIED', limited.raft.restore(new Uint8Array(20)));
  });
});

describe('raft.restore', () => {
  it('is rejected for data that is not a snapshot', async () => {
    const text = new TextEncoder().encode('this is no snapshot but a canary-text in some bytes');
    const error = await responseError('SERVER_ERROR', leader.raft.restore(text));
    expect(error.errors[0]).toContain('gzip: invalid header');
    expect(error.attempts).toBe(1);
    const nothing = await failure(leader.raft.restore(undefined as unknown as Uint8Array));
    expect(nothing.message).toBe(
      'body: must be the bytes of a snapshot, or a function that opens them as a stream',
    );
  });

  it('is rejected for a truncated snapshot', async () => {
    const snapshot = await bytesOf(await leader.raft.snapshot());
    const error = await responseError(
      'SERVER_ERROR',
      leader.raft.restore(snapshot.slice(0, snapshot.length / 2)),
    );
    expect(error.errors[0]).toContain('unexpected EOF');
    expect((await leader.sys.health()).state).toBe('active');
  });

  it('is rejected for a snapshot of another cluster', async () => {
    const other = await startReady({ shares: 1, threshold: 1 });
    try {
      const foreign = await bytesOf(await other.root.raft.snapshot());
      const error = await responseError('INVALID_REQUEST', leader.raft.restore(foreign));
      expect(error.message).toBe(
        'POST /sys/storage/raft/snapshot: 400 could not verify hash file, possibly the snapshot is using a ' +
          'different set of unseal keys; use the snapshot-force API to bypass this check',
      );
      expect((await leader.sys.health()).state).toBe('active');
    } finally {
      await other.stop();
    }
  });

  it('restores the earlier data, and discards later secrets and tokens', async () => {
    const mount = unique('kv1');
    await leader.sys.mounts.enable(mount, { type: 'kv' });
    const kv = leader.kv1(mount);
    await kv.write('kept', { n: 1 });
    const snapshot = await bytesOf(await leader.raft.snapshot());
    await kv.write('lost', { n: 2 });
    const later = await leader.auth.token.create({ policies: ['default'], ttl: '10m' });

    // As a stream: half of it, then the other half.
    await leader.raft.restore(async function* () {
      yield snapshot.slice(0, 5000);
      yield snapshot.slice(5000);
    });
    await restored(subject, async () => {
      await responseError('NOT_FOUND', kv.read('lost', { timeoutMs: 20_000 }));
      return true;
    });
    expect(await kv.read('kept')).toEqual({ n: 1 });
    const own = subject.at(active).withToken(later.client_token);
    await responseError('PERMISSION_DENIED', own.auth.token.lookupSelf());
    const { servers } = await leader.raft.configuration();
    expect(servers.map(({ node_id }) => node_id).sort()).toEqual(['node1', 'node2', 'node3']);
  });

  it('sent to a standby is applied on Vault, but rejected for OpenBao, whose standby would only seal itself', async () => {
    const [standby] = await subject.standbys();
    const node = standby as SubjectNode;
    const mount = unique('kv1');
    await leader.sys.mounts.enable(mount, { type: 'kv' });
    await leader.kv1(mount).write('s', { n: 1 });
    const snapshot = await bytesOf(await leader.raft.snapshot());
    await leader.kv1(mount).write('s', { n: 2 });
    const client = subject.root.withNode(node.address);
    const wanted = fact('restoreOnStandby');
    if (wanted.standby === 'sealed') {
      expect(await failure(client.raft.restore(snapshot))).toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
      expect((await client.sys.health()).state).toBe('standby');
      await client.send({ route: 'POST /sys/storage/raft/snapshot', rawBody: snapshot });
    } else await client.raft.restore(snapshot);
    await restored(subject, async () => {
      const health = await subject.at(node).sys.health({ timeoutMs: 20_000 });
      const found = await leader.kv1(mount).read('s', { timeoutMs: 20_000 });
      return health.state === wanted.standby && found['n'] === wanted.valueOnLeader;
    });
    if (wanted.standby === 'sealed') await subject.unseal(node);
    await subject.eventually('it is a standby', async () => {
      return (await subject.at(node).sys.health()).state === 'standby';
    });
  });

  it.runIf(fact('restoreOnStandby').standby === 'sealed')(
    'sent to a standby with disable_standby_reads follows its redirect, and is applied',
    async () => {
      const own = await startReady({ nodes: 3, timing: 'restore', disableStandbyReads: true });
      onTestFinished(() => own.stop());
      const [standby] = await own.standbys();
      const snapshot = await bytesOf(await own.root.withNode((await own.active()).address).raft.snapshot());
      await own.root.sys.policies.write('later', 'path "a" { capabilities = ["read"] }');
      await own.root.withNode((standby as SubjectNode).address).raft.restore(snapshot);
      await restored(own, async () => !(await own.root.sys.policies.list()).includes('later'));
    },
  );

  it("with force restores another cluster's data, which needs that cluster's keys", async () => {
    const [one, two] = [
      await startReady({ shares: 1, threshold: 1 }),
      await startReady({ shares: 1, threshold: 1, timing: 'restore' }),
    ];
    try {
      await one.root.sys.mounts.enable('told', { type: 'kv' });
      await one.root.kv1('told').write('s', { from: 'one' });
      const snapshot = await bytesOf(await one.root.raft.snapshot());
      await two.root.raft.restore(snapshot, { force: true });
      const node = two.nodes[0] as SubjectNode;
      await two.eventually('it is sealed', async () => (await two.vault.sys.sealStatus()).sealed, {
        everyMs: 250,
      });
      await node.kill();
      await node.start();
      await two.vault.sys.unseal({ key: one.unsealKeys[0] ?? '' });
      await two.eventually('it is active', async () => (await two.vault.sys.health()).state === 'active');
      const found = await two.vault.withToken(one.rootToken).kv1('told').read('s');
      expect(found).toEqual({ from: 'one' });
      await responseError('PERMISSION_DENIED', two.root.auth.token.lookupSelf());
    } finally {
      await one.stop();
      await two.stop();
    }
  });
});
