import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import {
  combine,
  diagnose,
  formatShare,
  parseShare,
  recover,
  reissue,
  split,
} from '../../../src/shamir/index.ts';
import { plainRequest, type ServerNode, startCluster, unsealWith, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { subsets } from '../../unit/shamir/subsets.ts';

const timeout = 120_000;
const schemes = [
  [2, 2],
  [3, 2],
  [5, 3],
  [7, 4],
  [10, 10],
  [20, 11],
] as const;

interface Initialized {
  readonly shares: Uint8Array[];
  readonly texts: { readonly hex: string[]; readonly base64: string[] };
  readonly token: string;
}

async function init(node: ServerNode, shares: number, threshold: number): Promise<Initialized> {
  const { body } = await plainRequest(node, 'PUT', 'sys/init', {
    body: { secret_shares: shares, secret_threshold: threshold },
  });
  const { keys, keys_base64, root_token } = body as {
    keys: string[];
    keys_base64: string[];
    root_token: string;
  };
  return { shares: keys.map(parseShare), texts: { hex: keys, base64: keys_base64 }, token: root_token };
}

/** Seals the node if necessary, and unseals it with these shares, so that the server itself verifies them. */
async function expectToUnseal(node: ServerNode, token: string, shares: readonly Uint8Array[]): Promise<void> {
  if ((await plainRequest(node, 'GET', 'sys/seal-status')).body?.['sealed'] === false) {
    await waitUntil(
      'the node is active',
      async () => (await plainRequest(node, 'GET', 'sys/health')).status === 200,
    );
    expect((await plainRequest(node, 'PUT', 'sys/seal', { token })).status).toBe(204);
  }
  await unsealWith(
    node,
    shares.map(share => formatShare(share, 'hex')),
  );
}

const changed = (share: Uint8Array, at: number): Uint8Array =>
  share.map((byte, index) => (index === at ? byte ^ 0x10 : byte));

describeOnServers('key shares', flavor => {
  it.each(schemes)(
    'with %i shares and threshold %i are interchangeable between the server and the library',
    { timeout },
    async (count, threshold) => {
      await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
      showLogsIfThisTestFails(cluster);
      const node = cluster.first;
      const { shares, texts, token } = await init(node, count, threshold);
      cluster.hide(...texts.hex, ...texts.base64, token);

      // Both encodings are the same share, and every threshold of shares gives the same key.
      expect(texts.base64.map(parseShare)).toEqual(shares);
      expect(shares.map(share => formatShare(share, 'base64'))).toEqual(texts.base64);
      const key = combine(shares, { threshold });
      expect(key).toHaveLength(32);
      for (const chosen of [...subsets(count, threshold)].slice(0, 40)) {
        expect(Buffer.compare(combineAll(chosen.map(index => shares[index]!)), key)).toBe(0);
      }
      const verdict = diagnose(shares, { threshold });
      expect(verdict.status).toBe(count > threshold ? 'consistent' : 'undecided');

      // The first share is lost. The others reproduce it byte for byte, and the server accepts it.
      if (count > threshold) {
        const others = shares.slice(1);
        const again = reissue(others, { threshold, x: shares[0]!.at(-1)! });
        expect(Buffer.compare(again, shares[0]!)).toBe(0);
        await expectToUnseal(node, token, [again, ...others.slice(0, threshold - 1)]);
      }

      // A share at an unused x coordinate works together with existing shares.
      const xs = shares.map(share => share.at(-1)!);
      const unused = Array.from({ length: 255 }, (_, at) => at + 1).find(x => !xs.includes(x))!;
      await expectToUnseal(node, token, [
        reissue(shares, { threshold, x: unused }),
        ...shares.slice(0, threshold - 1),
      ]);

      // The server accepts shares that `split` has created from its key.
      await expectToUnseal(node, token, split(key, { shares: count, threshold }).slice(-threshold));
    },
  );

  it('recover identifies the wrong shares, and the remaining ones unseal the server', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    await using older = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    showLogsIfThisTestFails(cluster);
    const { shares, token } = await init(cluster.first, 7, 3);
    const before = await init(older.first, 7, 3);
    cluster.hide(token, ...shares.map(share => formatShare(share, 'hex')));

    // One mistyped, one from another cluster.
    const given = shares.map((share, index) => (index === 4 ? changed(share, 11) : share));
    const stranger = before.shares.find(share => !shares.some(other => other.at(-1) === share.at(-1)))!;
    given[1] = stranger;
    const found = recover(given, { threshold: 3 });
    expect(found).toMatchObject({
      status: 'unique',
      good: [0, 2, 3, 5, 6],
      bad: [
        { index: 1, reason: 'does-not-fit' },
        { index: 4, reason: 'few-bytes-differ', bytes: [11] },
      ],
    });
    expect(Buffer.compare(found.secret!, combine(shares, { threshold: 3 }))).toBe(0);
    await expectToUnseal(
      cluster.first,
      token,
      found.good.slice(0, 3).map(index => given[index]!),
    );

    // The server only rejects the set as a whole, without naming the wrong share.
    await plainRequest(cluster.first, 'PUT', 'sys/seal', { token });
    let response = { status: 0 };
    for (const index of [0, 1, 2]) {
      const key = formatShare(given[index]!, 'hex');
      response = await plainRequest(cluster.first, 'PUT', 'sys/unseal', { body: { key } });
    }
    expect(response.status).not.toBe(200);
    expect((await plainRequest(cluster.first, 'GET', 'sys/seal-status')).body?.['sealed']).toBe(true);
  });

  it('with one share and threshold 1 equal the unseal key, both from the server and from split()', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    showLogsIfThisTestFails(cluster);
    const { shares, token } = await init(cluster.first, 1, 1);
    cluster.hide(token, formatShare(shares[0]!, 'hex'));
    expect(shares[0]).toHaveLength(32);
    const key = combine(shares, { threshold: 1 });
    await expectToUnseal(cluster.first, token, split(key, { shares: 1, threshold: 1 }));
    const other = new Uint8Array(randomBytes(32));
    expect(Buffer.compare(split(other, { shares: 1, threshold: 1 })[0]!, other)).toBe(0);
  });
});
