import type { OperationName } from './operation.ts';
import type { RunningApi } from './record-server.ts';
import { Recorder } from './recorder.ts';
import { tourAcme } from './tour/acme.ts';
import { callsOut, tourClouds } from './tour/clouds.ts';
import { tourExtensions } from './tour/extensions.ts';
import { tourIdentity } from './tour/identity.ts';
import { tourAppRole, tourOtherLogins, tourTokens } from './tour/logins.ts';
import { tourDatabase, tourLdap, tourWebServices } from './tour/outside-engines.ts';
import { tourPki } from './tour/pki.ts';
import { tourSecondParties } from './tour/second-parties.ts';
import { tourKv, tourSsh, tourTotp } from './tour/secret-engines.ts';
import { tourSeal, tourSys } from './tour/sys.ts';
import { tourTransit } from './tour/transit.ts';

/** Operations that would stop or block the tour. */
const neverSwept =
  /^sys \w+ (?:seal$|step-down|monitor|pprof\/(?:profile|trace)|storage\/raft\/(?:remove-peer|snapshot$|snapshot-force|bootstrap)|raw)|^sys write (?:init|rekey|rotate\/root|unseal)/;
/** Operations that remove mounts or tokens that other operations need. */
const sweptLast = /^(?:sys delete (?:mounts|auth|audit|namespaces)|auth\/token)/;

/** Calls every operation that can run locally, and records the shape of each response. */
export async function recordResponses(api: RunningApi): Promise<Recorder> {
  const recorder = new Recorder(api.cluster.first, api.token, api.operations);
  const tours = [
    tourAppRole,
    tourPki,
    tourAcme,
    tourOtherLogins,
    tourTokens,
    tourTransit,
    tourKv,
    tourSsh,
    tourTotp,
  ];
  for (const tour of [
    ...tours,
    tourDatabase,
    tourWebServices,
    tourLdap,
    tourClouds,
    tourIdentity,
    tourSecondParties,
    tourExtensions,
    tourSys,
  ])
    await tour(recorder);
  const never = (name: OperationName): boolean => neverSwept.test(name) || callsOut.test(name);
  await recorder.sweep(['read', 'list', 'scan'], never);
  await recorder.sweep(['delete'], name => never(name) || sweptLast.test(name));
  await recorder.sweep(['delete'], never);
  await recorder.sweep(['read', 'write', 'patch', 'delete'], never, 'x');
  recorder.keep('sys write init', api.initResponse);
  await tourSeal(recorder, api.keys);
  return recorder;
}
