import type { OperationName } from './operation.ts';
import type { Recorder } from './recorder.ts';
import { exerciseAcme } from './workload/acme.ts';
import { callsOut, exerciseClouds } from './workload/clouds.ts';
import { exerciseEdgeCases } from './workload/edge-cases.ts';
import { exerciseExtensions } from './workload/extensions.ts';
import { exerciseIdentity } from './workload/identity.ts';
import { exerciseAppRole, exerciseOtherLogins, exerciseTokens } from './workload/logins.ts';
import { exerciseMinimalCopies } from './workload/minimal-copies.ts';
import {
  exerciseDatabase,
  exerciseLdap,
  exerciseWebServices,
  needsStandIn,
} from './workload/outside-engines.ts';
import { exercisePki } from './workload/pki.ts';
import { exerciseSecondParties } from './workload/second-parties.ts';
import { exerciseKv, exerciseSsh, exerciseTotp } from './workload/secret-engines.ts';
import { exerciseSys } from './workload/sys.ts';
import { exerciseTransit } from './workload/transit.ts';

/** Operations that would stop or block the workload. */
const neverSwept =
  /^sys \w+ (?:seal$|step-down|monitor|pprof\/(?:profile|trace)|storage\/raft\/(?:remove-peer|snapshot$|snapshot-force|bootstrap)|raw)|^sys write (?:init|rekey|rotate\/root|unseal)/;
/** Operations that remove mounts or tokens that other operations need. */
const sweptLast = /^(?:sys delete (?:mounts|auth|audit|namespaces)|auth\/token)/;

/** Reads that are slow or large, and whose shape does not depend on what is stored. */
const readOnce = /^sys read (?:pprof|internal\/specs)/;

type Workload = (recorder: Recorder) => Promise<void>;

const workloads: readonly Workload[] = [
  exerciseAppRole,
  exercisePki,
  exerciseAcme,
  exerciseOtherLogins,
  exerciseTokens,
  exerciseTransit,
  exerciseKv,
  exerciseSsh,
  exerciseTotp,
  exerciseDatabase,
  exerciseWebServices,
  exerciseLdap,
  exerciseClouds,
  exerciseIdentity,
  exerciseSecondParties,
  exerciseExtensions,
  exerciseSys,
  exerciseEdgeCases,
];

/** Calls every operation that can run locally. Reads run on the empty server, on the full one, and after the deletes. */
export async function recordResponses(recorder: Recorder, leaveOut: readonly Workload[] = []): Promise<void> {
  const never = (name: OperationName): boolean =>
    neverSwept.test(name) || callsOut.test(name) || needsStandIn.test(name);
  const readAll = (headers = {}): Promise<void> =>
    recorder.readAll(name => never(name) || readOnce.test(name), headers);
  await readAll();
  for (const exercise of workloads) if (!leaveOut.includes(exercise)) await exercise(recorder);
  await readAll();
  await recorder.sweep(['read', 'list', 'scan'], never);
  await readAll({ 'X-Vault-Wrap-TTL': '5m' });
  await exerciseMinimalCopies(recorder, never);
  await recorder.sweep(['delete'], name => never(name) || sweptLast.test(name));
  await readAll();
  await recorder.sweep(['delete'], never);
  await recorder.sweep(['read', 'write', 'patch', 'delete'], never, 'x');
}
