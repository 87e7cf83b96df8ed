/** The operator's scripts. Each one simulates a separate process, which may be killed. */
import * as fc from 'fast-check';
import type { VaultClient } from '../../../src/client.ts';
import type { ClusterNode } from '../../../src/cluster/cluster-node.ts';
import type { Clock } from '../../../src/core/clock.ts';
import type { Transport } from '../../../src/http/transport.ts';
import type { BackupStore } from '../../../src/lifecycle/index.ts';
import { bytesOf } from '../../unit/node/bucket/s3-stand-in.ts';
import { type Beginning, wasReported } from './model.ts';
import type { Site } from './site.ts';

export interface Kill {
  readonly atRequest: number;
  /** Whether the server still gets that request. */
  readonly sent: boolean;
}

/** Kills one script in three, at any request up to this one. */
export function kills(requests: number): fc.Arbitrary<Kill | undefined> {
  const kill = fc.record({ atRequest: fc.nat(requests), sent: fc.boolean() }, { noNullPrototype: true });
  return fc.oneof(
    { withCrossShrink: true },
    { weight: 2, arbitrary: fc.constant(undefined) },
    { weight: 1, arbitrary: kill },
  );
}

export interface Script {
  /** A client with the addresses of all members. */
  readonly vault: VaultClient;
  readonly store: BackupStore;
  node(id: string): ClusterNode;
}

/** The process that runs a script. All its requests, to the cluster and to a bucket, go `through` it. */
interface Process {
  readonly clock: Clock;
  through(transport: Transport): Transport;
}

export type Ending<Report> =
  { readonly report: Report } | { readonly code: string } | { readonly killed: true };

export function connect(
  model: Beginning,
  { through, clock }: Process = { clock: model.site.clock, through: transport => transport },
): Script {
  const transport = through(model.site.transport);
  const client = (ids: readonly string[]): VaultClient => {
    const [address = '', ...nodes] = ids.map(model.site.address);
    return new model.product.VaultClient({
      address,
      nodes,
      token: model.token,
      transport,
      clock,
      random: () => 0.5,
    });
  };
  return {
    vault: client(model.members),
    get store() {
      return model.shelf.open(through);
    },
    node: id => ({ id, vault: client([id]) }),
  };
}

/** Runs a script, and lets the operator read its report or its error. A killed one never runs another line. */
export async function runScript<Report>(
  model: Beginning,
  work: (script: Script) => Promise<Report>,
  kill?: Kill,
): Promise<Ending<Report>> {
  try {
    const ending = await new Promise<Ending<Report>>((resolve, reject) => {
      const machine =
        kill && model.birth.killsScripts
          ? mortal(model.site, kill, () => resolve({ killed: true }))
          : undefined;
      work(connect(model, machine)).then(report => resolve({ report }), reject);
    });
    if ('report' in ending) model.messages.push(...(Object(ending.report).nextSteps ?? []));
    return ending;
  } catch (error) {
    if (!(error instanceof Error && 'code' in error)) throw error;
    model.messages.push(error.message);
    return { code: String(error.code) };
  }
}

/** The error codes that an unplanned election can cause. They must never occur in histories on the fake. */
const unsteady = ['NOT_CONVERGED', 'NO_ACTIVE_NODE', 'TIMEOUT'];

/** Runs a script again if it was killed or the cluster was unsteady, as the manual says. */
export async function runToEnd<Report>(
  model: Beginning,
  work: (script: Script, again: { readonly takeOver: boolean }) => Promise<Report>,
  kill?: Kill,
): Promise<Ending<Report>> {
  for (let run = 1; ; run++) {
    const takeOver = run > 1;
    const ending = await runScript(model, script => work(script, { takeOver }), takeOver ? undefined : kill);
    if ('report' in ending || run === 3) return ending;
    if (
      'code' in ending &&
      (!unsteady.includes(ending.code) || wasReported(model, /is not empty|data directory/))
    )
      return ending;
    model.met('code' in ending ? 'unsteady cluster' : 'killed script');
    model.messages.push('(another run)');
    await model.site.pass(2000);
  }
}

/** Returns the report of a script that is expected to succeed. */
export function reportOf<Report>(ending: Ending<Report>): Report {
  if ('report' in ending) return ending.report;
  throw new Error(`a script failed: ${JSON.stringify(ending)}`);
}

function mortal(site: Site, kill: Kill, onKilled: () => void): Process {
  const never = new Promise<never>(() => {});
  let left = kill.atRequest;
  return {
    clock: {
      ...site.clock,
      schedule: (ms, callback) => (left < 0 ? () => {} : site.clock.schedule(ms, callback)),
    },
    through: transport => async given => {
      // An upload may stream from a bucket, and a killed script would never finish it.
      const request = typeof given.body === 'object' ? { ...given, body: await bytesOf(given.body) } : given;
      if (left-- > 0) return await transport(request).finally(() => left < 0 && never);
      if (left < -1) return await never;
      if (kill.sent)
        await transport(request)
          .then(response => response.text())
          .catch(() => {});
      onKilled();
      return await never;
    },
  };
}
