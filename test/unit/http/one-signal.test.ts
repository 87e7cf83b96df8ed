import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { fetchTransport, VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { heldBack } from '../node/loopback.ts';

test.each([['node:http', nodeTransport()] as const, ['fetch', fetchTransport()] as const])(
  'fifteen requests add one listener to their signal, over %s',
  async (_name, transport) => {
    const { origin: address, nextResponse } = await heldBack();
    const vault = new VaultClient({ address, transport });
    const controller = new AbortController();
    const { signal } = controller;
    const outcomes = Array.from({ length: 15 }, () =>
      vault.sys.sealStatus({ signal }).catch(error => error.code),
    );
    for (const _ of outcomes) await nextResponse();
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    controller.abort();
    expect(await Promise.all(outcomes)).toEqual(Array(15).fill('ABORTED'));
  },
);
