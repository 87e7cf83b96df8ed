import { realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FlavorId } from '../../test/servers/flavors.ts';
import { createDoomedFolder } from '../../test/servers/reaper.ts';
import { startClouds } from '../../test/support/logins/cloud-stand-ins.ts';
import { recordResponses } from './record-responses.ts';
import { type RunningApi, startApi } from './record-server.ts';
import { Recorder } from './recorder.ts';
import { exerciseCeremonies } from './workload/ceremonies.ts';
import { exerciseSeal } from './workload/sys.ts';

export interface ExercisedServer extends Pick<RunningApi, 'operations' | 'notMounted'> {
  readonly recorder: Recorder;
}

/** Runs the workload on a new real server, whose outgoing requests reach only stand-ins on loopback. */
export async function exerciseServer(id: FlavorId): Promise<ExercisedServer> {
  await using clouds = await startClouds();
  const plugins = realpathSync(createDoomedFolder());
  writeFileSync(join(plugins, 'demo'), '');
  await using api = await startApi(id, {
    // The Kubernetes engine only checks that these two are set.
    env: {
      ...clouds.env,
      KUBERNETES_SERVICE_HOST: 'kubernetes.example',
      KUBERNETES_SERVICE_PORT_HTTPS: '443',
    },
    extra: `plugin_directory = ${JSON.stringify(plugins)}\nintrospection_endpoint = true`,
  });
  const recorder = new Recorder({ address: api.cluster.first.address, fetch }, api.token, api.operations);
  for (const [name, text] of api.firstResponses) recorder.keep(name, text);
  await recordResponses(recorder);
  await exerciseSeal(recorder, await exerciseCeremonies(recorder, api.keys));
  return { recorder, operations: api.operations, notMounted: api.notMounted };
}
