import { expect, it } from 'vitest';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { askShares, type ShareQuestion } from '../../../src/seal/stores/ask-shares.ts';
import { singleNode } from './intercepted-cluster.ts';
import { envelopeStore, memoryStore } from './memory-store.ts';

it.each([
  ['only that holder if share checksums identify it', envelopeStore, 3, 3, ['B'], 'not from memory'],
  ['only that holder if two spare shares identify it', memoryStore, 4, 2, ['B'], 'may be mistyped'],
  ['every holder if one spare share detects it', memoryStore, 3, 2, ['A', 'B', 'C'], 'may be mistyped'],
  ['every holder if only the server detects it', memoryStore, 3, 3, ['A', 'B', 'C'], 'were rejected'],
])(
  'after a mistyped new share, rekeyCluster prompts %s',
  async (_, newStore, secret_shares, secret_threshold, expected, reason) => {
    const { vault, keys } = singleNode();
    const keyStore = newStore();
    const holders = ['A', 'B', 'C', 'D'];
    const retyped: ShareQuestion[] = [];
    const ask = async (question: ShareQuestion): Promise<string> => {
      const { holder, problem } = question;
      const share = keyStore.keys?.keys?.[holders.indexOf(holder)] ?? '';
      if (problem !== undefined) retyped.push(question);
      const isMistyped = holder === 'B' && problem === undefined;
      return isMistyped ? `${share.startsWith('0') ? '1' : '0'}${share.slice(1)}` : share;
    };
    const newShares = askShares({ threshold: secret_threshold, holders, ask });
    const plan = {
      backup: false as const,
      secret_shares,
      secret_threshold,
      shares: keys,
      keyStore,
      newShares,
    };
    expect((await rekeyCluster(vault, plan)).valid).toBe('new');
    expect(retyped).toMatchObject(
      expected.map(holder => ({ holder, problem: expect.stringContaining(reason) })),
    );
  },
);
