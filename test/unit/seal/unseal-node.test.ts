import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { formatShare } from '../../../src/shamir/share-text.ts';
import { split } from '../../../src/shamir/split.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { wrongShare } from '../../support/wrong-share.ts';

it('unsealNode zeroes the bytes of the shares, both on success and when it rejects them', async () => {
  const fake = createFakeVault({ state: 'sealed' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  const { unseal } = fake.keys;
  const fill = vi.spyOn(Uint8Array.prototype, 'fill');
  /** The arrays that were overwritten with zeros and are as long as a share. */
  const wiped = (): number =>
    new Set(
      fill.mock.contexts.filter(
        array => (array as Uint8Array).length === 33 && (array as Uint8Array).every(byte => byte === 0),
      ),
    ).size;
  try {
    await expect(unsealNode(vault, [unseal[0] ?? '', unseal[1] ?? '', unseal[0] ?? ''])).rejects.toThrow(
      'same share',
    );
    expect(wiped()).toBeGreaterThanOrEqual(3);
    fill.mockClear();
    expect((await unsealNode(vault, unseal)).sealed).toBe(false);
    expect(wiped()).toBeGreaterThanOrEqual(unseal.length);
  } finally {
    fill.mockRestore();
  }
});

it("unsealNode's error gives the index of a malformed share, or the number of shares needed to find a mistyped one", async () => {
  const fake = createFakeVault({ state: 'sealed' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  const [one = '', two = '', three = ''] = fake.keys.unseal;
  const missing = [one, two, undefined] as unknown as string[];
  await expect(unsealNode(vault, missing)).rejects.toThrow('shares[2]: must be a string');
  const mistyped = `${one.startsWith('a') ? 'b' : 'a'}${one.slice(1)}`;
  const rejected = unsealNode(vault, [mistyped, two, three]);
  await expect(rejected).rejects.toThrow(/at least one of the 3 is mistyped, .*; pass 4 or more shares/);
});

it('unsealNode sends no share to an unsealed node, and requires none', async () => {
  const fake = createFakeVault();
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  expect((await unsealNode(vault, [])).sealed).toBe(false);
  expect((await unsealNode(vault, fake.keys.unseal)).sealed).toBe(false);
  expect(fake.requests.match({ path: 'sys/unseal' })).toEqual([]);
});

it('unsealNode waits for a new member that has accepted its shares but has no cluster data yet', async () => {
  const words = 'failed to create cipher: crypto/aes: invalid key size 0';
  const submitted: string[] = [];
  let pollsUntilUnsealed = 3;
  const vault = new VaultClient({
    address: 'http://10.0.0.2:8200',
    transport: async ({ method }) => {
      const rejected = method === 'PUT' && submitted.push(method) === 2;
      if (submitted.length === 2 && method === 'GET') pollsUntilUnsealed--;
      const progress = submitted.length % 2;
      const status = {
        type: 'shamir',
        initialized: true,
        sealed: pollsUntilUnsealed > 0,
        t: 2,
        n: 3,
        progress,
      };
      return {
        status: rejected ? 500 : 200,
        header: () => 'application/json',
        text: async () => JSON.stringify(rejected ? { errors: [words] } : status),
        stream: () => new ReadableStream<Uint8Array>(),
      };
    },
  });
  const shares = ['01', '02'].map(x => `${'ab'.repeat(32)}${x}`);
  expect(await unsealNode(vault, shares)).toMatchObject({ sealed: false });
  expect(submitted).toHaveLength(2);
});

it('unsealNode times out on a frozen node within 30 s', async () => {
  vi.useFakeTimers();
  try {
    const vault = new VaultClient({
      address: 'http://10.0.0.2:8200',
      transport: ({ timeoutMs }) =>
        new Promise((_, reject) => {
          setTimeout(() => reject(new TransportTimeout(Number(timeoutMs))), timeoutMs);
        }),
    });
    const failed = unsealNode(vault, [`${'ab'.repeat(32)}01`]).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(30_000);
    expect(await Promise.race([failed, 'still waiting'])).toMatchObject({ code: 'TIMEOUT' });
  } finally {
    vi.useRealTimers();
  }
});

function sealedNode() {
  const fake = createFakeVault({ state: 'sealed' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  return {
    vault,
    keys: fake.keys.unseal,
    sharesSent: () => fake.requests.match({ path: 'sys/unseal' }).length,
  };
}

it('unsealNode identifies one wrong share among five locally, and sends only three valid ones', async () => {
  const { vault, keys, sharesSent } = sealedNode();
  const { wrongShares } = await unsealNode(vault, [wrongShare(...keys.slice(0, 4)), ...keys.slice(0, 4)]);
  expect([wrongShares, sharesSent()]).toEqual([['shares[0]'], 3]);
});

it.each([
  [3, 'all 5 shares belong together, but not to this cluster', 1],
  [4, 'the 5 shares belong together with a threshold of 4, and the node counts to 3', 10],
])(
  'unsealNode throws and explains why if the shares belong to another cluster, whose threshold is %i',
  async (threshold, why, sets) => {
    const { vault, sharesSent } = sealedNode();
    const shares = split(new Uint8Array(32), { shares: 5, threshold }).map(one => formatShare(one, 'hex'));
    await expect(unsealNode(vault, shares)).rejects.toThrow(why);
    expect(sharesSent()).toBe(3 * sets);
  },
);

it('unsealNode does not resend a combination of shares that the node has rejected when it gets one more share', async () => {
  const { vault, keys, sharesSent } = sealedNode();
  const good = keys.slice(0, 3);
  async function* typed(): AsyncGenerator<string> {
    yield* good.toSpliced(2, 0, wrongShare(...good));
  }
  expect([(await unsealNode(vault, typed())).wrongShares, sharesSent()]).toEqual([['shares[2]'], 6]);
});

it.each(['Unseal Key 12: SHARE', 'Key:SHARE', '\x1b[1;32mSHARE\x1b[0m', '"SHARE"', "'SHARE',"])(
  'unsealNode accepts shares that are pasted as %j',
  async pasted => {
    const { vault, keys } = sealedNode();
    const shares = keys.map(key => pasted.replace('SHARE', key));
    expect(await unsealNode(vault, shares)).toMatchObject({ sealed: false, wrongShares: [] });
  },
);
