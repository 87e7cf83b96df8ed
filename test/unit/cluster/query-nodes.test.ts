import { expect, it } from 'vitest';
import { queryNodes } from '../../../src/cluster/query-nodes.ts';
import { ScriptedCluster } from '../lifecycle/scripted-cluster.ts';

it('every node gives one answer, and the error of one that is sealed or away is its answer', async () => {
  const cluster = new ScriptedCluster('leader', 'sealed', 'dead');
  const answers = await queryNodes(cluster.client(), (node, call) => node.request('GET /sys/leader', call));
  expect(answers.map(({ address }) => address)).toEqual(cluster.nodes.map(node => node.address));
  expect(answers.map(({ response: answer, error }) => answer?.is_self ?? error?.code)).toEqual([
    true,
    'SEALED',
    'NETWORK',
  ]);
});

it('a node that hangs is given up after its time, and its requests with it', async () => {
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

it('it rejects when it is aborted, and for a mistake in the question', async () => {
  const vault = new ScriptedCluster('leader', 'standby').client();
  await expect(queryNodes(vault, async () => 'here', { signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: 'ABORTED',
  });
  const mistake = new TypeError('no such thing');
  await expect(queryNodes(vault, () => Promise.reject(mistake))).rejects.toBe(mistake);
});
