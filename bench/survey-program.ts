// Time and memory of a survey of 300 nodes on the fake, at depth "status".
import { VaultClient } from '../src/client.ts';
import type { Transport, TransportResponse } from '../src/http/transport.ts';
import { surveyCluster } from '../src/lifecycle/survey/index.ts';
import { onFake } from '../test/unit/lifecycle/survey/on-fake.ts';
import { median } from './shamir/measure.ts';

const { cluster, vault, token } = onFake(300);

/** Queries the fake once for each path, so that only the survey and the client are measured. */
const responses = new Map<string, TransportResponse>();
const transport: Transport = async request => {
  const key = request.origin + request.path;
  if (!responses.has(key)) {
    const response = await cluster.transport(request);
    const text = response.text();
    responses.set(key, {
      status: response.status,
      header: name => response.header(name),
      text: () => text,
      stream: () => response.stream(),
    });
  }
  return responses.get(key) as TransportResponse;
};
const replayed = new VaultClient({ address: vault.nodes[0] as string, nodes: vault.nodes, token, transport });

async function measure(name: string, client: VaultClient): Promise<object> {
  const times: number[] = [];
  for (let round = 0; round < 21; round++) {
    const startedMs = performance.now();
    await surveyCluster(client, { depth: 'status', timeoutMs: 600_000 });
    times.push(performance.now() - startedMs);
    cluster.requests.clear();
  }
  globalThis.gc?.();
  return {
    name,
    'median ms': median(times).toFixed(0),
    'heap MiB': (process.memoryUsage().heapUsed / 2 ** 20).toFixed(1),
  };
}

const rows = [];
for (let turn = 0; turn < 3; turn++) rows.push(await measure('with the work of the fake', vault));
rows.push(await measure('with its responses replayed', replayed));
console.log(JSON.stringify(rows));
