import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { rehearseShares } from '../../src/seal/shares/rehearse-shares.ts';
import { unsealNode } from '../../src/seal/unseal-node.ts';
import { formatShare } from '../../src/shamir/share-text.ts';
import { split } from '../../src/shamir/split.ts';
import { sysKeys } from '../../src/sys/sys-keys.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

/** Returns the addresses of the nodes that have a rekey in progress. */
async function openRekeys(root: VaultClient): Promise<readonly string[]> {
  const open: string[] = [];
  for (const address of root.nodes) {
    const sys = sysKeys(root.withNode(address));
    for (const api of [sys.rotate.root, sys.rekey]) {
      const status = await api.status({ timeoutMs: 2000 }).catch(() => undefined);
      if (status?.started) open.push(address);
    }
  }
  return open;
}

describe('rehearseShares', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  let foreign: readonly string[];
  beforeAll(async () => {
    subject = await startReady({ nodes: 3, shares: 5, threshold: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    const taken = new Set(subject.unsealKeys.map(key => key.slice(-2)));
    foreign = split(new Uint8Array(32).fill(7), { shares: 200, threshold: 3 })
      .map(share => formatShare(share, 'hex'))
      .filter(share => !taken.has(share.slice(-2)));
  });
  afterAll(async () => await subject.stop());

  it('verifies every share, changes nothing and leaves no rekey in progress', async () => {
    const before = await root.sys.keyStatus();
    const named = subject.unsealKeys.map((share, index) => ({ holder: `holder ${index + 1}`, share }));
    expect(await rehearseShares(root, named)).toEqual({
      proven: ['holder 1', 'holder 2', 'holder 3', 'holder 4', 'holder 5'],
      wrong: [],
    });
    expect((await root.sys.keyStatus()).term).toBe(before.term);
    expect(await openRekeys(root)).toEqual([]);
  });

  it('names the holders whose share is wrong', async () => {
    const [one = '', two = '', three = '', four = ''] = subject.unsealKeys;
    const [stranger = '', another = ''] = foreign;
    expect(await rehearseShares(root, [stranger, one, two, three])).toEqual({
      proven: ['shares[1]', 'shares[2]', 'shares[3]'],
      wrong: ['shares[0]'],
    });
    expect(await rehearseShares(root, [stranger, one, another, two, four])).toEqual({
      proven: ['shares[1]', 'shares[3]', 'shares[4]'],
      wrong: ['shares[0]', 'shares[2]'],
    });
    expect(await openRekeys(root)).toEqual([]);
  });

  it('reports a truncated share as wrong, unless its holder then enters the complete share', async () => {
    const source = async function* () {
      for (const [at, share] of subject.unsealKeys.entries()) {
        if (at >= 3) yield { holder: `h${at}`, share: share.slice(0, 40) };
        if (at <= 3) yield { holder: `h${at}`, share };
      }
    };
    expect(await rehearseShares(root, source())).toEqual({ proven: ['h0', 'h1', 'h2', 'h3'], wrong: ['h4'] });
  });

  it('accepts no share of another cluster, and throws SHARES_REJECTED if given only a threshold of shares that includes a wrong one', async () => {
    expect((await rehearseShares(root, foreign.slice(0, 4))).proven).toEqual([]);
    const [one = '', two = ''] = subject.unsealKeys;
    const error = await failure(rehearseShares(root, [one, two, foreign[0] as string]));
    expect(error.code).toBe('SHARES_REJECTED');
    expect(error.message).toMatch(/at least one of the 3 is mistyped/);
    expect(await openRekeys(root)).toEqual([]);
  });

  it('rejects too few shares before it sends any', async () => {
    const error = await failure(rehearseShares(root, subject.unsealKeys.slice(0, 2)));
    expect(error.message).toBe('shares: 2 given and 3 needed; nothing was sent');
  });

  it("fails while another operator's rekey is in progress, and cancels that rekey only with takeOver: true", async () => {
    const leader = root.withNode((await subject.active()).address);
    const api = (await sysKeys(leader)
      .rotate.root.status()
      .catch(() => undefined))
      ? sysKeys(leader).rotate.root
      : sysKeys(leader).rekey;
    await api.start({ secret_shares: 3, secret_threshold: 2, require_verification: true });
    const error = await failure(rehearseShares(root, subject.unsealKeys));
    expect(error.message).toMatch(/another rekey is in progress \(it has 0 of 3 shares\).*"takeOver"/);
    expect((await api.status()).started).toBe(true);
    expect((await rehearseShares(root, subject.unsealKeys, { takeOver: true })).wrong).toEqual([]);
    expect(await openRekeys(root)).toEqual([]);
  });

  it('fails over if the leader dies while the holders enter their shares', async () => {
    const leader = await subject.active();
    const typing = async function* (): AsyncGenerator<string> {
      yield* subject.unsealKeys.slice(0, 2);
      await leader.kill();
      yield* subject.unsealKeys.slice(2);
    };
    expect((await rehearseShares(root, typing())).proven).toHaveLength(5);
    await leader.start();
    await unsealNode(root.withNode((leader as SubjectNode).address), subject.unsealKeys);
    expect(await openRekeys(root)).toEqual([]);
  });
});
