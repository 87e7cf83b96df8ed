import { describe, expect, it } from 'vitest';
import { type RekeyPlan, rekeyCluster } from '../../../src/lifecycle/index.ts';
import { withRootToken } from '../../../src/seal/root-token/with-root-token.ts';
import { askShares } from '../../../src/seal/stores/ask-shares.ts';
import { shareCheck } from '../../../src/seal/stores/share-check.ts';
import { vaultKeyStore } from '../../../src/seal/stores/vault-key-store.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { memoryStore, savedIn } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

const scheme = { secret_shares: 3, secret_threshold: 2 };

function site() {
  const cluster = openCluster();
  const plan: RekeyPlan = { ...scheme, backup: false, shares: cluster.keys, keyStore: memoryStore() };
  return { ...cluster, plan };
}

describe('rekeyCluster', () => {
  it.each([
    ['plan.pgpKeys', { pgpKeys: ['AAAA', 'BBBB', 'CCCC'] }],
    ['plan.onKeys', { onKeys: 'keys.json' }],
    ['plan.recovery_shares', { recovery_shares: 3, recovery_threshold: 2 }],
    ['backup', { backup: true }],
    ['backup', { backup: undefined }],
    ['plan.takeOver', { takeOver: true }],
    ['plan.onKeys', { keyStore: undefined, onKeys: memoryStore() }],
    ['keyStore', { keyStore: undefined }],
    ['keyStore', { keyStore: null }],
    ['keyStore', { keyStore: { ...memoryStore(), save: undefined } }],
  ])('rejects %s before new shares exist (%#)', async (where, change) => {
    const { vault, fake, plan } = site();
    const rekey = rekeyCluster(vault, { ...plan, ...change } as never);
    await expect(rekey).rejects.toMatchObject({ code: 'INVALID_INPUT', where });
    expect(fake.requests.match({ method: 'POST', path: 'sys/rotate/*' })).toEqual([]);
  });

  it.each([
    [false, /set "takeOver"/],
    ['false', /takeOver: must be true or false/],
    [true, /^new$/],
  ])('cancels a pending rekey only if takeOver is true (%j)', async (takeOver, expected) => {
    const { vault, plan } = site();
    await sysKeys(vault).rotate.root.start({ ...scheme, require_verification: true });
    const outcome = await rekeyCluster(vault, plan, { takeOver } as never).then(({ valid }) => valid, String);
    expect(outcome).toMatch(expected);
  });

  it("accepts the spread of a key store's init", async () => {
    const { vault, keys } = site();
    const keyStore = Object.assign(memoryStore(), { init: scheme });
    const newShares = savedIn(keyStore);
    const report = await rekeyCluster(vault, {
      backup: false,
      ...keyStore.init,
      shares: keys,
      keyStore,
      newShares,
    });
    expect(report.valid).toBe('new');
    expect(keyStore.keys?.keys).toHaveLength(3);
  });

  it('verifies the newShares that onKeys has set', async () => {
    const { vault, keys } = site();
    const plan = {
      backup: false as const,
      ...scheme,
      shares: keys,
      newShares: [] as readonly string[],
      onKeys({ keys: created = [] }: { readonly keys?: readonly string[] }) {
        this.newShares = created;
      },
    };
    expect(await rekeyCluster(vault, plan)).toMatchObject({ valid: 'new' });
  });
});

it('askShares accepts the fields of a holders.json', () => {
  const list = { cluster: 'prod', threshold: 1, holders: ['Ada'], publicKeys: ['ab'], set: 'cd', mark: {} };
  expect(() => askShares({ ...list, ask: async () => undefined })).not.toThrow();
});

it.each<[string, (cluster: ReturnType<typeof site>) => unknown]>([
  ['work', ({ vault, keys }) => withRootToken(vault, keys, {} as never)],
  ['ask', () => askShares({ threshold: 3 } as never)],
  ['path', ({ vault }) => vaultKeyStore(vault, 'secret/prod', undefined as never)],
  ['share', ({ keys }) => shareCheck(keys[0] as never)],
])('a wrong "%s" is rejected with its right form', async (where, call) => {
  await expect(async () => await call(site())).rejects.toMatchObject({ code: 'INVALID_INPUT', where });
});
