import { expect, it } from 'vitest';
import { queryNodes } from '../../../src/cluster/query-nodes.ts';
import { ScriptedCluster } from '../lifecycle/scripted-cluster.ts';

it('queryNodes returns one result per node, with an error for a sealed or unreachable node', async () => {
  const cluster = new ScriptedCluster('leader', 'sealed', 'dead');
  const results = await queryNodes(cluster.client(), (node, call) => node.request('GET /sys/leader', call));
  expect(results.map(({ address }) => address)).toEqual(cluster.nodes.map(node => node.address));
  expect(results.map(({ response, error }) => response?.is_self ?? error?.code)).toEqual([
    true,
    'SEALED',
    'NETWORK',
  ]);
});

it('queryNodes times out a hanging node after nodeTimeoutMs, and aborts its requests', async () => {
  let hanging: AbortSignal | undefined;
  const cluster = new ScriptedCluster('leader', 'standby');
  const [first, second] = await queryNodes(
    cluster.client(),
    async (node, { signal }) => {
      if (node.nodes[0] === cluster.nodes[0]?.address) return 'here';
      hanging = signal;
      return await new Promise<string>(() => {});
    },
    { nodeTimeoutMs: 20 },
  );
  expect(first?.response).toBe('here');
  expect(second?.error).toMatchObject({
    code: 'TIMEOUT',
    message: `${second?.address}: no complete response within 20 ms`,
  });
  expect(hanging?.aborted).toBe(true);
});

it('queryNodes rejects when it is aborted, and when the callback throws a TypeError', async () => {
  const vault = new ScriptedCluster('leader', 'standby').client();
  await expect(queryNodes(vault, async () => 'here', { signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: 'ABORTED',
  });
  const mistake = new TypeError('no such thing');
  await expect(queryNodes(vault, () => Promise.reject(mistake))).rejects.toBe(mistake);
});
