// @module-tag heavy

import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { activeNode } from '../../../src/cluster/active-node.ts';
import { findLeader } from '../../../src/cluster/find-leader.ts';

describe('over a network with a round-trip time of 2 s', () => {
  it('findLeader, with or without timeoutMs, and activeNode still find the leader', async () => {
    const vault = new VaultClient({
      address: 'https://a',
      nodes: ['https://b'],
      async fetch(url) {
        await sleep(2000);
        const is_self = String(url).startsWith('https://b');
        return Response.json({ ha_enabled: true, is_self, leader_address: 'https://b' });
      },
    });
    const call = { timeoutMs: 60_000 };
    const found = await Promise.all([
      findLeader(vault, call),
      activeNode(vault, { ...call, where: 'test' }),
      findLeader(vault),
    ]);
    expect(found.map(({ nodes }) => nodes)).toEqual(Array(3).fill(['https://b']));
  });
});
