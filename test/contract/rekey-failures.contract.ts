import { inspect } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { Transport } from '../../src/http/transport.ts';
import { rekeyCluster } from '../../src/lifecycle/index.ts';
import { rehearseShares } from '../../src/seal/shares/rehearse-shares.ts';
import type { ClusterKeys } from '../../src/seal/stores/key-store.ts';
import { sysKeys } from '../../src/sys/sys-keys.ts';
import { responseOf } from '../support/response-of.ts';
import { envelopeStore, memoryStore } from '../unit/seal/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady } from './shared.ts';
import { target } from './target.ts';

/**
 * `valid: 'old'` tells the holders to discard the new shares, so it must never be reported if those unseal the
 * cluster.
 */
describe('rekeyCluster', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  /** The shares that are valid now. */
  let shares: readonly string[];
  beforeAll(async () => {
    subject = await startReady({ shares: 5, threshold: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    shares = subject.unsealKeys;
  });
  afterAll(async () => await subject.stop());

  const scheme = { secret_shares: 5, secret_threshold: 3 };
  const proven = async (): Promise<number> => (await rehearseShares(root, shares)).proven.length;
  const through = (transport: Transport): VaultClient =>
    subject.connect({ clock: subject.clock, token: subject.rootToken, transport });

  it('rejects a second rekey, to another share count, that would overwrite the current shares in the key store', async () => {
    const store = memoryStore();
    const old = shares;
    const plan = {
      backup: false as const,
      shares: old,
      secret_shares: 7,
      secret_threshold: 4,
      keyStore: store,
    };
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    const changed = { ...plan, ...scheme };
    expect((await failure(rekeyCluster(root, changed))).message).toContain('has the current shares');
    expect(await proven()).toBe(7);
  });

  it('rejects a rekey to a lower threshold that would overwrite the current shares in the key store', async () => {
    const store = Object.assign(memoryStore(), { keys: { keys: shares } });
    const plan = {
      backup: false as const,
      shares: [...shares].reverse(),
      secret_shares: 3,
      secret_threshold: 2,
      keyStore: store,
    };
    const error = await failure(rekeyCluster(root, plan));
    expect(error.message).toMatch(/^keyStore: memory has the current shares; use an empty key store/);
  });

  it('does not report the new shares as invalid on a rerun in which a holder mistypes one of them', async () => {
    const store = envelopeStore();
    const old = shares;
    const plan = { backup: false as const, ...scheme, shares: old, keyStore: store };
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    const [one = '', ...others] = shares;
    const mistyped = `${one.startsWith('0') ? '1' : '0'}${one.slice(1)}`;
    const typed = async function* (texts: readonly string[]): AsyncGenerator<string> {
      yield* texts;
    };
    const few = await failure(
      rekeyCluster(root, { ...plan, newShares: typed([mistyped, ...others.slice(0, 2)]) }),
    );
    expect(few.code).toBe('NOT_CONVERGED');
    const report = await rekeyCluster(root, { ...plan, newShares: typed([mistyped, ...others]) });
    expect(report.valid).toBe('new');
  });

  it('has a rehearsal, rehearseShares, that reports no valid share as wrong if a proxy loses the response to the last share', async () => {
    let updates = 0;
    const transport: Transport = async request => {
      const response = await subject.transport(request);
      if (!request.path.endsWith('/update') || ++updates !== 3) return response;
      expect(await response.text()).toMatch(/"complete":\s*true/);
      return responseOf(502, 'upstream prematurely closed connection');
    };
    const rehearsal = await rehearseShares(through(transport), shares);
    expect(rehearsal).toMatchObject({ wrong: [] });
    expect(rehearsal.proven).toHaveLength(5);
  });

  it('reports the new shares as valid even if its token expires right after verification', async () => {
    const store = memoryStore();
    let done = false;
    const transport: Transport = async request => {
      const headers = Object.entries(request.headers).filter(([name]) => !/^x-vault-token$/i.test(name));
      if (done) return await subject.transport({ ...request, headers: Object.fromEntries(headers) });
      const response = await subject.transport(request);
      if (!request.path.endsWith('/verify') || request.method === 'GET') return response;
      const text = await response.text();
      done = /"complete":\s*true/.test(text);
      return responseOf(response.status, text);
    };
    const report = await rekeyCluster(through(transport), {
      backup: false,
      ...scheme,
      shares,
      keyStore: store,
    });
    expect(done).toBe(true);
    expect(report.valid).toBe('new');
    shares = store.keys?.keys ?? [];
    expect(await proven()).toBe(5);
  });

  it('does not cancel a rekey that someone else started concurrently', async () => {
    const sys = sysKeys(root);
    const api = target().line === 'vault-1.21' ? sys.rekey : sys.rotate.root;
    let others: string | undefined;
    const transport: Transport = async request => {
      if (request.method !== 'GET' && request.path.endsWith('/init') && others === undefined)
        others = (await api.start({ ...scheme, require_verification: true })).nonce;
      return await subject.transport(request);
    };
    const plan = { backup: false as const, ...scheme, shares, keyStore: memoryStore() };
    expect((await failure(rekeyCluster(through(transport), plan))).message).toMatch(/already in progress/);
    const { started, nonce = '' } = await api.status();
    await api.cancel(nonce);
    expect({ started, nonce }).toEqual({ started: true, nonce: others });
  });

  it('sends no share to a server that ignores require_verification', async () => {
    const sent: string[] = [];
    const transport: Transport = async request => {
      sent.push(request.path);
      const body = String(request.body).replace(
        '"require_verification":true',
        '"require_verification":false',
      );
      return await subject.transport(request.body === undefined ? request : { ...request, body });
    };
    expect((await failure(rehearseShares(through(transport), shares))).code).toBe('UNSUPPORTED_BY_SERVER');
    expect(sent.filter(path => path.endsWith('/update'))).toEqual([]);
    expect(await proven()).toBe(5);
  });

  it('redacts the key shares in the error of a failed onKeys', async () => {
    const onKeys = ({ keys = [] }: ClusterKeys): void => {
      throw Object.assign(new Error(`cannot write ${keys[0]}`), { config: { data: JSON.stringify(keys) } });
    };
    const error = await failure(rekeyCluster(root, { backup: false, ...scheme, shares, onKeys }));
    expect(error.code).toBe('KEYS_NOT_HANDED_OVER');
    expect(inspect(error, { depth: 9 })).toContain('cannot write [not shown]');
    expect(inspect(error, { depth: 9 })).not.toMatch(/[0-9a-f]{66}/);
  });
});
