import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import type { TransportRequest } from '../../../src/http/transport.ts';
import { type Caller, type CallerContext, describeError } from './callers/caller.ts';
import { waitForLeader } from './cluster-state.ts';
import { type Deployment, deployments, type Entry, type Roles } from './deployments.ts';
import { Trace } from './trace.ts';
import { Traffic } from './traffic.ts';

interface Run extends Pick<CallerContext, 'testbed' | 'timeline' | 'credentials'> {
  readonly roles: Roles;
  readonly deployments: readonly Deployment[];
  callersOf(deployment: Deployment): readonly (readonly [name: string, caller: Caller])[];
  limitsOf(deployment: Deployment): Pick<CallerContext, 'servedWithinMs' | 'sealedForMs' | 'slownessMs'>;
  rewrite?(request: TransportRequest): TransportRequest;
  /** Returns the violations in the traffic of one client. */
  judge(traffic: Traffic, caller: string): Iterable<string>;
  /** Undoes the injection, before the callers' final checks. */
  restore(): Promise<unknown>;
}

/** One bug tends to affect dozens of callers in the same way. */
const maxTraces = 8;

let pathCount = 0;

/**
 * Runs every caller in every deployment at once.
 *
 * @throws if there is a violation. The message has the traces of the first callers that have one.
 */
export async function runCallers(run: Run): Promise<void> {
  const { testbed, timeline, credentials, roles } = run;
  const violations: string[] = [];
  const traces = new Set<Trace>();
  let position = 0;

  const start = async (deployment: Deployment, entry: Entry, name: string, caller: Caller) => {
    const trace = new Trace(`${deployment}, ${entry.name}, ${name}`, timeline, roles);
    const clients: Traffic[] = [];
    const connect = (options: Pick<VaultClientOptions, 'token' | 'nodes' | 'onEvent'>): VaultClient => {
      const traffic = new Traffic(timeline);
      clients.push(traffic);
      const send = testbed.createTransport(traffic.onConnection);
      const transport = traffic.observe(request => send(run.rewrite?.(request) ?? request));
      return new VaultClient({ ...testbed.clientOptions, ...options, address: entry.address, transport });
    };
    const violation = (line: string): undefined => {
      violations.push(`${trace.title}: ${line}`);
      traces.add(trace);
    };
    const finalCheck = await caller({
      testbed,
      timeline,
      credentials,
      position: position++,
      path: `writes-${pathCount++}`,
      ...run.limitsOf(deployment),
      connect: token => connect({ token, nodes: entry.nodes, onEvent: trace.onEvent }),
      connectToFirstAddress: token => connect({ token }),
      wasRateLimited: call => clients.some(traffic => traffic.wasRateLimited(call)),
      note: trace.note,
      violation,
    }).catch(error => violation(describeError(error)));
    return { name, finalCheck, clients, violation };
  };

  const running = run.deployments.flatMap(deployment =>
    deployments[deployment](testbed, roles).flatMap(entry =>
      run.callersOf(deployment).map(([name, caller]) => start(deployment, entry, name, caller)),
    ),
  );
  const [finished] = await Promise.all([Promise.all(running), timeline.leader]).finally(run.restore);
  const leader = await waitForLeader(testbed);
  await Promise.all(finished.map(({ finalCheck }) => finalCheck?.(leader)));
  for (const { name, clients, violation } of finished)
    for (const line of clients.flatMap(traffic => [...run.judge(traffic, name)])) violation(line);
  if (violations.length > 0)
    throw new Error([violations.sort().join('\n'), ...[...traces].slice(0, maxTraces)].join('\n\n'));
}
