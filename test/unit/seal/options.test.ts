import { describe, expect, it } from 'vitest';
import { type RekeyPlan, rekeyCluster } from '../../../src/seal/rekey/rekey-cluster.ts';
import { withRootToken } from '../../../src/seal/root-token/with-root-token.ts';
import { askShares } from '../../../src/seal/stores/ask-shares.ts';
import { shareCheck } from '../../../src/seal/stores/share-check.ts';
import { vaultKeyStore } from '../../../src/seal/stores/vault-key-store.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { memoryStore } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

const scheme = { secret_shares: 3, secret_threshold: 2 };
const recovery = { recovery_shares: 3, recovery_threshold: 2 };

function site() {
  const cluster = openCluster();
  const plan: RekeyPlan = { ...scheme, shares: cluster.keys, keyStore: memoryStore() };
  return { ...cluster, plan };
}

describe('rekeyCluster', () => {
  it.each([
    ['pgpKeys', { pgpKeys: ['AAAA', 'BBBB', 'CCCC'] }],
    ['onKeys', { onKeys: 'keys.json' }],
    ['keyStore', { keyStore: undefined, onKeys: memoryStore() }],
    ['keyStore', { keyStore: null }],
    ['keyStore', { keyStore: { ...memoryStore(), save: undefined } }],
  ])('rejects %s before new shares exist (%#)', async (where, change) => {
    const { vault, fake, plan } = site();
    const rekey = rekeyCluster(vault, { ...plan, ...change } as never);
    await expect(rekey).rejects.toMatchObject({ code: 'INVALID_INPUT', where });
    expect(fake.requests.match({ method: 'POST', path: 'sys/rotate/*' })).toEqual([]);
  });

  it.each([
    ['false', false],
    ['true', true],
  ])('with takeOver: "%s" cancels a pending rekey: %s', async (takeOver, cancels) => {
    const { vault, plan } = site();
    await sysKeys(vault).rotate.root.start({ ...scheme, require_verification: true });
    const outcome = await rekeyCluster(vault, plan, { takeOver } as never).then(({ valid }) => valid, String);
    expect(outcome).toMatch(cancels ? /^new$/ : /set "takeOver"/);
  });

  it.each([
    ['secret_shares', { secret_shares: undefined, secret_threshold: undefined, ...recovery }],
    ['secret_threshold', { secret_threshold: undefined, recovery_threshold: 2 }],
  ])('names %s in place of its recovery_ spelling, before any request', async (name, change) => {
    const { vault, fake, plan } = site();
    const before = fake.requests.match({}).length;
    await expect(rekeyCluster(vault, { ...plan, ...change } as never)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      where: name.replace('secret', 'recovery'),
      message: expect.stringContaining(name),
    });
    expect(fake.requests.match({})).toHaveLength(before);
  });

  it.each([
    [3, []],
    [5, [expect.stringMatching(/"recovery_shares" has no effect.*"secret_shares"/)]],
  ])(
    'accepts an init request with 3 secret_shares and %i recovery_shares',
    async (recovery_shares, expected) => {
      const warnings = captureWarnings();
      const { vault, plan } = site();
      const both = { ...plan, ...recovery, recovery_shares };
      expect(await rekeyCluster(vault, both)).toMatchObject({ valid: 'new' });
      expect(warnings).toEqual(expected);
    },
  );

  it('accepts one object as both the plan and the options', async () => {
    const { vault, plan } = site();
    const both = { ...plan, takeOver: true };
    expect(await rekeyCluster(vault, both, both)).toMatchObject({ valid: 'new' });
  });

  it('warns of keys in the wrong argument', async () => {
    const warnings = captureWarnings();
    const { vault, plan } = site();
    await rekeyCluster(vault, { ...plan, takeOver: true } as never, { datePolicy: 'date' } as never);
    expect(warnings).toEqual([
      'rekeyCluster: "datePolicy" has no effect; pass it with the plan',
      'rekeyCluster: "takeOver" has no effect; pass it with the options',
    ]);
  });

  it('verifies the newShares that onKeys has set', async () => {
    const { vault, keys } = site();
    const plan = {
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
  const warnings = captureWarnings();
  askShares({ ...list, ask: async () => undefined });
  expect(warnings).toEqual([]);
});

it('unsealNode accepts the token of a shared options object, because it needs none', async () => {
  const { vault, keys } = site();
  const options = { token: `hvs.${'a'.repeat(24)}`, timeoutMs: 1000 };
  expect(await unsealNode(vault.withNode(vault.nodes[0] as string), keys, options)).toMatchObject({
    sealed: false,
  });
});

it.each<[string, (cluster: ReturnType<typeof site>) => unknown]>([
  ['work', ({ vault, keys }) => withRootToken(vault, keys, {} as never)],
  ['ask', () => askShares({ threshold: 3 } as never)],
  ['path', ({ vault }) => vaultKeyStore(vault, 'secret/prod', undefined as never)],
  ['share', ({ keys }) => shareCheck(keys[0] as never)],
])('a wrong "%s" is rejected with its right form', async (where, call) => {
  await expect(async () => await call(site())).rejects.toMatchObject({ code: 'INVALID_INPUT', where });
});
