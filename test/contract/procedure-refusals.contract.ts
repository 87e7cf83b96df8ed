import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Transport } from '../../src/http/transport.ts';
import {
  bootstrapCluster,
  openSnapshot,
  pruneBackups,
  type RekeyPlan,
  rehearseShares,
  rekeyCluster,
  restoreSnapshot,
  rotateSecretId,
  sysKeys,
  takeBackup,
} from '../../src/lifecycle/index.ts';
import { formatShare, split } from '../../src/shamir/index.ts';
import { responseOf } from '../support/response-of.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { memoryStore } from '../unit/seal/memory-store.ts';
import { failure } from './errors.ts';
import { startReady } from './shared.ts';
import type { StartOptions } from './target.ts';

const scheme = { secret_shares: 3, secret_threshold: 2 };

async function site(options: StartOptions = {}) {
  const subject = await startReady({ shares: 3, threshold: 2, ...options });
  onTestFinished(() => subject.stop());
  const root = subject.connect({ clock: subject.clock, token: subject.rootToken });
  const shares = subject.unsealKeys;
  const rekey = (plan: Partial<RekeyPlan>, signal?: AbortSignal) =>
    rekeyCluster(root, { ...scheme, shares, keyStore: memoryStore(), ...plan }, { signal });
  return { subject, root, shares, rekey };
}

describe('rekeyCluster', () => {
  it('needs "backup" with raft, and takes one that the old shares open, that pruning keeps, and that a rerun does not repeat', async () => {
    const { root, shares, rekey } = await site();
    const [backup, keyStore] = [new MemoryStore(), memoryStore()];
    expect(await failure(rekey({ keyStore }))).toMatchObject({ code: 'INVALID_INPUT', where: 'backup' });
    expect(keyStore.keys).toBeUndefined();
    const { valid, nextSteps } = await rekey({ keyStore, backup });
    const [name = ''] = (await backup.list()).filter(one => one.endsWith('.snap'));
    expect([valid, nextSteps.join()]).toEqual(['new', expect.stringContaining(name)]);
    for (const again of [{ backup }, {}]) expect((await rekey({ keyStore, ...again })).valid).toBe('new');
    expect(await backup.list()).toHaveLength(2);

    await takeBackup(root, backup);
    await pruneBackups(backup, { last: 1 });
    (await openSnapshot(() => backup.read(name), { shares })).close();
  });

  it('needs no "backup" without raft, and rejects a store there', async () => {
    const { rekey } = await site({ storage: 'inmem' });
    expect(await failure(rekey({ backup: new MemoryStore() }))).toMatchObject({ where: 'backup' });
    expect((await rekey({})).valid).toBe('new');
  });

  it('needs "newShares" for a store that encrypts the shares for their holders', async () => {
    const { rekey } = await site({ storage: 'inmem' });
    const keyStore = Object.assign(memoryStore(), { init: scheme, sealed: true });
    expect(await failure(rekey({ keyStore }))).toMatchObject({ code: 'INVALID_INPUT', where: 'newShares' });
    expect(keyStore.keys).toBeUndefined();
    async function* decrypted(): AsyncGenerator<string> {
      yield* keyStore.keys?.keys ?? [];
    }
    expect((await rekey({ keyStore, newShares: decrypted() })).valid).toBe('new');
  });

  it.for([false, true])(
    'calls the old shares valid after an abort only if they are (another run has finished the rekey: %s)',
    async hasRerun => {
      const { root, shares, rekey } = await site({ storage: 'inmem' });
      const [keyStore, stop] = [memoryStore(), new AbortController()];
      async function* waiting(): AsyncGenerator<string> {
        if (hasRerun) await rekey({ keyStore });
        stop.abort();
        yield await new Promise<never>(() => {});
      }
      const { code, message } = await failure(rekey({ keyStore, newShares: waiting() }, stop.signal));
      const { proven } = await rehearseShares(root, shares);
      expect([code, message.includes('old shares are still valid'), proven.length]).toEqual(
        hasRerun ? ['ABORTED', false, 0] : ['ABORTED', true, 3],
      );
    },
  );

  it.for([
    ['has sent one new share', 'an abort'],
    ['has tried a set', 'an abort'],
    ['has tried a set', 'a mistyped share'],
  ])('leaves the rekey pending if someone else %s, and this run ends with %s', async ([other, ending]) => {
    const { root, rekey } = await site({ storage: 'inmem' });
    const api = (await root.server()).product === 'openbao' ? sysKeys(root).rotate.root : sysKeys(root).rekey;
    const [keyStore, stop] = [memoryStore(), new AbortController()];
    async function* newShares(): AsyncGenerator<string> {
      const [key = '', ...rest] = keyStore.keys?.keys ?? [];
      if (other === 'has tried a set') await api.restartVerification();
      else await api.verify({ key, nonce: (await api.verifyStatus()).nonce });
      if (ending === 'an abort') stop.abort();
      // These belong to one key, so only the server can tell that they are wrong.
      yield* split(new Uint8Array(32), { shares: rest.length + 1, threshold: 2 }).map(share =>
        formatShare(share, 'hex'),
      );
    }
    const { message } = await failure(rekey({ keyStore, newShares: newShares() }, stop.signal));
    expect([message, (await api.status()).started]).toEqual([
      expect.stringContaining('Do not cancel it'),
      true,
    ]);
  });
});

it('restoreSnapshot with a batch token takes no outage for a restore, and confirms a real one without a probe', async () => {
  const { subject, root } = await site({ timing: 'restore' });
  await root.sys.policies.write('restore', 'path "sys/*" { capabilities = ["read", "update", "sudo"] }');
  const { client_token: token } = await root.auth.token.create({ policies: ['restore'], type: 'batch' });
  const snapshot = await buffer(await root.raft.snapshot());
  await root.sys.policies.write('later', '# Written after the snapshot.');
  let failing = 0;
  const dropsUpload: Transport = async request => {
    if (failing > 0 && request.path.endsWith('/leader') && failing--) return responseOf(502, '');
    if (request.method === 'GET' || !request.path.includes('raft/snapshot'))
      return await subject.transport(request);
    await buffer(request.body as AsyncIterable<Uint8Array>);
    failing = 2;
    return responseOf(204, '');
  };
  const restore = (transport: Transport, timeoutMs: number) =>
    restoreSnapshot(subject.connect({ clock: subject.clock, token, transport }), snapshot, { timeoutMs });
  expect((await failure(restore(dropsUpload, 3000))).code).toBe('NOT_CONVERGED');
  expect(await root.sys.policies.list()).toContain('later');
  expect((await restore(subject.transport, 60_000)).state).toBe('applied');
  expect(await root.sys.policies.list()).not.toContain('later');
});

it('restoreSnapshot without a marker needs a probe, and one that fails before the upload', async () => {
  const { subject, root } = await site();
  const source = await buffer(await root.raft.snapshot());
  const transport: Transport = async request =>
    request.path.includes('sys/wrapping/') ? responseOf(403, 'Forbidden') : await subject.transport(request);
  const vault = subject.connect({ clock: subject.clock, token: subject.rootToken, transport });
  for (const probe of [undefined, async () => true])
    expect(await failure(restoreSnapshot(vault, source, { probe }))).toMatchObject({ where: 'probe' });
});

it('rotateSecretId keeps the CIDR limits of the old secret ID, unless the request lifts them', async () => {
  const { root } = await site({ storage: 'inmem' });
  await root.sys.auth.enable('approle', { type: 'approle' });
  const approle = root.auth.approle();
  await approle.writeRole('app', {});
  const role_id = await approle.readRoleId('app');
  const limits = { cidr_list: ['192.0.2.0/24'], token_bound_cidrs: ['198.51.100.0/24'] };
  let { secret_id } = await approle.createSecretId('app', limits);
  const store = (next: { reveal(): string }): void => {
    secret_id = next.reveal();
  };
  const first = await rotateSecretId(root, { role: 'app', old: { secretId: secret_id }, store });
  const { accessor } = await rotateSecretId(root, { role: 'app', old: { accessor: first.accessor }, store });
  expect(await approle.lookupSecretId('app', secret_id)).toMatchObject(limits);
  await failure(approle.login({ role_id, secret_id }));

  const request = { cidr_list: [], token_bound_cidrs: [] };
  await rotateSecretId(root, { role: 'app', old: { accessor }, request, store });
  const { client_token } = await approle.login({ role_id, secret_id });
  expect((await root.withToken(client_token).auth.token.lookupSelf()).policies).toEqual(['default']);
});

it('a bootstrap rejects a min_quorum of 0 only if another value is stored, and before its first write', async () => {
  const { subject, root } = await site();
  const run = (min_quorum: number, name: string, planOnly = false) =>
    bootstrapCluster(
      subject.nodes.map(({ id }) => ({ id, vault: root })),
      { init: scheme, autopilot: { min_quorum }, policies: { [name]: '# Grants nothing.' } },
      { token: subject.rootToken, planOnly },
    );
  await run(0, 'first');
  await run(3, 'first');
  expect((await run(0, 'second', true)).conflicts).toMatchObject([{ kind: 'autopilot', stopsRun: true }]);
  expect((await failure(run(0, 'second'))).message).toContain('Set it to 1 or more');
  expect(await root.sys.policies.list()).not.toContain('second');
  await run(1, 'second');
  expect((await root.raft.autopilot.configuration())?.min_quorum).toBe(1);
});
