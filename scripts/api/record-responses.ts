import type { OperationName } from './operation.ts';
import type { Recorder } from './recorder.ts';
import { tourAcme } from './tour/acme.ts';
import { callsOut, tourClouds } from './tour/clouds.ts';
import { tourEdgeCases } from './tour/edge-cases.ts';
import { tourExtensions } from './tour/extensions.ts';
import { tourIdentity } from './tour/identity.ts';
import { tourAppRole, tourOtherLogins, tourTokens } from './tour/logins.ts';
import { tourMinimalCopies } from './tour/minimal-copies.ts';
import { needsStandIn, tourDatabase, tourLdap, tourWebServices } from './tour/outside-engines.ts';
import { tourPki } from './tour/pki.ts';
import { tourSecondParties } from './tour/second-parties.ts';
import { tourKv, tourSsh, tourTotp } from './tour/secret-engines.ts';
import { tourSys } from './tour/sys.ts';
import { tourTransit } from './tour/transit.ts';

/** Operations that would stop or block the tour. */
const neverSwept =
  /^sys \w+ (?:seal$|step-down|monitor|pprof\/(?:profile|trace)|storage\/raft\/(?:remove-peer|snapshot$|snapshot-force|bootstrap)|raw)|^sys write (?:init|rekey|rotate\/root|unseal)/;
/** Operations that remove mounts or tokens that other operations need. */
const sweptLast = /^(?:sys delete (?:mounts|auth|audit|namespaces)|auth\/token)/;

/** Reads that are slow or large, and whose shape does not depend on what is stored. */
const readOnce = /^sys read (?:pprof|internal\/specs)/;

type Tour = (recorder: Recorder) => Promise<void>;

const tours: readonly Tour[] = [
  tourAppRole,
  tourPki,
  tourAcme,
  tourOtherLogins,
  tourTokens,
  tourTransit,
  tourKv,
  tourSsh,
  tourTotp,
  tourDatabase,
  tourWebServices,
  tourLdap,
  tourClouds,
  tourIdentity,
  tourSecondParties,
  tourExtensions,
  tourSys,
  tourEdgeCases,
];

/** Calls every operation that can run locally. Reads run on the empty server, on the full one, and after the deletes. */
export async function recordResponses(recorder: Recorder, leaveOut: readonly Tour[] = []): Promise<void> {
  const never = (name: OperationName): boolean =>
    neverSwept.test(name) || callsOut.test(name) || needsStandIn.test(name);
  const readAll = (headers = {}): Promise<void> =>
    recorder.readAll(name => never(name) || readOnce.test(name), headers);
  await readAll();
  for (const tour of tours) if (!leaveOut.includes(tour)) await tour(recorder);
  await readAll();
  await recorder.sweep(['read', 'list', 'scan'], never);
  await readAll({ 'X-Vault-Wrap-TTL': '5m' });
  await tourMinimalCopies(recorder, never);
  await recorder.sweep(['delete'], name => never(name) || sweptLast.test(name));
  await readAll();
  await recorder.sweep(['delete'], never);
  await recorder.sweep(['read', 'write', 'patch', 'delete'], never, 'x');
}
