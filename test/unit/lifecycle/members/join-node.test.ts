import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

const sealed = { type: 'shamir', initialized: true, sealed: true, t: 1, n: 1, progress: 0, version: '2.7.2' };

/** A node that takes its time over a join; `PUT /sys/unseal` is what a test must not see. */
function slowToJoin(joinMs: number): { readonly transport: Transport; readonly sent: string[] } {
  const sent: string[] = [];
  const transport: Transport = async ({ method, path, signal }) => {
    const what = `${method} ${path.slice(4)}`;
    sent.push(what);
    if (what.endsWith('raft/join')) {
      await new Promise<void>((resolve, reject) => {
        setTimeout(resolve, joinMs);
        signal?.addEventListener('abort', () => reject(signal.reason));
      });
    }
    const body = what.endsWith('raft/join')
      ? { joined: true }
      : what.endsWith('raft/configuration')
        ? { data: { config: { servers: [] } } }
        : sealed;
    return {
      status: 200,
      header: () => 'application/json',
      text: async () => JSON.stringify(body),
      stream: () => new ReadableStream<Uint8Array>(),
    };
  };
  return { transport, sent };
}

describe('joinNode', () => {
  it('does nothing more with the node once it has said that the time is over', async () => {
    const { transport, sent } = slowToJoin(10_000);
    const vault = new VaultClient({ address: 'http://10.0.0.2:8200', transport, token: 's.test' });
    const member = new VaultClient({ address: 'http://10.0.0.1:8200', transport, token: 's.test' });
    const plan = { member, shares: ['00'.repeat(33)] };
    const joining = joinNode({ id: 'node2', vault }, plan, { timeoutMs: 5000 }).catch(
      (error: unknown) => error,
    );
    await vi.advanceTimersByTimeAsync(5001);
    expect(await joining).toMatchObject({ code: 'NOT_CONVERGED' });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(sent.filter(what => !what.startsWith('GET'))).toEqual(['POST sys/storage/raft/join']);
  });
});
