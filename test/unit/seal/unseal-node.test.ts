import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { createFakeVault } from '../../../src/testing/index.ts';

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

it('unsealNode names an invalid share, and how many more shares would identify a mistyped one', async () => {
  const fake = createFakeVault({ state: 'sealed' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  const [one = '', two = '', three = ''] = fake.keys.unseal;
  const missing = [one, two, undefined] as unknown as string[];
  await expect(unsealNode(vault, missing)).rejects.toThrow('shares[2]: must be a string');
  const mistyped = `${one.startsWith('a') ? 'b' : 'a'}${one.slice(1)}`;
  const rejected = unsealNode(vault, [mistyped, two, three]);
  await expect(rejected).rejects.toThrow(/at least one of the 3 is mistyped, .*; pass \d or more shares/);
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
