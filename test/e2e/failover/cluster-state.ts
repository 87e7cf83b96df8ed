import { sleep } from '../../../src/core/wait.ts';
import type { Testbed, TestbedNode } from './testbed.ts';

/** Polls on the testbed's clock until `probe` returns a value. An error counts as "not yet". */
export async function until<Value>(
  { clock }: Testbed,
  what: string,
  probe: () => Promise<Value | false>,
  everyMs = 100,
): Promise<Value> {
  const endMs = clock.monotonicMs() + 90_000;
  for (let cause: unknown; ; await sleep(clock, everyMs)) {
    if (clock.monotonicMs() > endMs) throw new Error(`timed out after 90 s waiting until ${what}`, { cause });
    try {
      const value = await probe();
      if (value !== false) return value;
    } catch (error) {
      cause = error;
    }
  }
}

/** Sends a request that must succeed, and returns the `data` of its response. */
export async function dataOf<Data>(
  node: TestbedNode,
  method: string,
  path: string,
  body?: object,
): Promise<Data> {
  const { status, text } = await node.request(method, path, body);
  if (status >= 300) throw new Error(`${method} ${path} on ${node.id}: ${status} ${text}`);
  return (text === '' ? undefined : JSON.parse(text).data) as Data;
}

/** Waits until one of these nodes reports that it is active. A node that hangs does not delay the result. */
export async function waitForLeader(
  testbed: Testbed,
  candidates: readonly TestbedNode[] = testbed.nodes,
): Promise<TestbedNode> {
  let leader: TestbedNode | undefined;
  const poll = async (node: TestbedNode): Promise<TestbedNode | false> => {
    if (leader === undefined && (await node.request('GET', 'sys/health')).status === 200) leader ??= node;
    return leader ?? false;
  };
  return await Promise.any(candidates.map(node => until(testbed, 'a node is active', () => poll(node))));
}

/** Brings every node back, and waits until each one serves or forwards a write. */
export async function heal(testbed: Testbed): Promise<void> {
  testbed.links?.cut();
  for (const node of testbed.nodes) {
    node.resume();
    await node.start();
    await dataOf(node, 'PUT', 'sys/unseal', { key: testbed.unsealKey });
  }
  for (const node of testbed.nodes) {
    const write = async (): Promise<boolean> =>
      (await node.request('POST', 'cubbyhole/probe', { node: node.id }, 2000)).status === 204;
    await until(testbed, `${node.id} accepts a write`, write, 500);
  }
}
