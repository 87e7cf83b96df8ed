import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { rekeyCluster } from '../../src/lifecycle/index.ts';
import { generateRootToken } from '../../src/seal/root-token/generate-root-token.ts';
import { rehearseShares } from '../../src/seal/shares/rehearse-shares.ts';
import { memoryStore } from '../unit/seal/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady } from './shared.ts';

describe('a cluster with a single key share', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  beforeAll(async () => {
    subject = await startReady({ shares: 1, threshold: 1 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
  });
  afterAll(async () => await subject.stop());

  it('supports rehearseShares, generateRootToken, and a rekey to three shares and back to one', async () => {
    const first = subject.unsealKeys;
    const wrong = `${'5a'.repeat(32)}`;
    expect(await rehearseShares(root, first)).toEqual({ proven: ['shares[0]'], wrong: [] });
    expect((await failure(rehearseShares(root, [wrong]))).code).toBe('SHARES_REJECTED');
    await root.withToken(await generateRootToken(root, first)).auth.token.revokeSelf();
    expect((await failure(generateRootToken(root, [wrong]))).code).toBe('SHARES_REJECTED');

    const three = memoryStore();
    const plan = {
      backup: false as const,
      shares: first,
      secret_shares: 3,
      secret_threshold: 2,
      keyStore: three,
    };
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    const single = memoryStore();
    const back = {
      backup: false as const,
      shares: three.keys?.keys ?? [],
      secret_shares: 1,
      secret_threshold: 1,
      keyStore: single,
      allowSingleShare: true,
    };
    single.fails = 'after';
    expect((await failure(rekeyCluster(root, back))).code).toBe('KEYS_NOT_HANDED_OVER');
    expect((await rekeyCluster(root, back)).valid).toBe('old');
    single.keys = undefined;
    single.fails = undefined;
    expect((await rekeyCluster(root, back)).valid).toBe('new');
    expect((await rekeyCluster(root, back)).valid).toBe('new');
    expect((await rehearseShares(root, (await single.load())?.keys ?? [])).proven).toHaveLength(1);
  });
});
