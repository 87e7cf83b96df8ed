// npx tsx --expose-gc bench/survey.ts: time and memory of a survey of 300 nodes on the fake, at depth "status".
import { VaultClient } from '../src/client.ts';
import type { Transport, TransportResponse } from '../src/http/transport.ts';
import { surveyCluster } from '../src/lifecycle/survey/index.ts';
import { onFake } from '../test/lifecycle/survey/on-fake.ts';

const { cluster, vault, token } = onFake(300);

/** Asks the fake once for each path. What is left is the work of the survey and the client. */
const answers = new Map<string, TransportResponse>();
const transport: Transport = async request => {
  const key = request.origin + request.path;
  if (!answers.has(key)) {
    const answer = await cluster.transport(request);
    const text = answer.text();
    answers.set(key, {
      status: answer.status,
      header: name => answer.header(name),
      text: () => text,
      stream: () => answer.stream(),
    });
  }
  return answers.get(key) as TransportResponse;
};
const replayed = new VaultClient({ address: vault.nodes[0] as string, nodes: vault.nodes, token, transport });

/** Processor time, which a busy machine changes less than the time on the wall. */
async function measure(name: string, client: VaultClient): Promise<void> {
  const times: number[] = [];
  for (let round = 0; round < 21; round++) {
    const before = process.cpuUsage();
    await surveyCluster(client, { depth: 'status', timeoutMs: 600_000 });
    const { user, system } = process.cpuUsage(before);
    times.push((user + system) / 1000);
    cluster.requests.clear();
  }
  globalThis.gc?.();
  const heap = (process.memoryUsage().heapUsed / 2 ** 20).toFixed(1);
  console.log(`${name}: median ${times.sort((a, b) => a - b)[10]?.toFixed(0)} ms, heap ${heap} MiB`);
}

await measure('with the work of the fake', vault);
for (let turn = 0; turn < 3; turn++) await measure('with its answers replayed', replayed);
