import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { firstScheme, keyStoreAt, readSet } from '../custody.ts';
import { type Beginning, invariant, type ShareSet, wasReported } from '../model.ts';
import { startStopped } from '../operator.ts';
import { type Ending, type Kill, kills, reportOf, runToEnd } from '../script.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

function everything({ site }: Beginning): string {
  const scan = site.isOpenBao ? ', "scan"' : '';
  return `path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"${scan}] }`;
}

async function bootstrap(
  model: Beginning,
  place: Pick<ShareSet, 'path' | 'scheme'>,
  kill?: Kill,
): Promise<Ending<unknown>> {
  const { logins, birth } = model;
  const { shares, threshold } = place.scheme;
  model.token = undefined;
  const ending = await runToEnd(
    model,
    async ({ node }) =>
      await model.product.bootstrapCluster(model.members.map(node), {
        init:
          model.seal === 'shamir'
            ? { secret_shares: shares, secret_threshold: threshold }
            : { recovery_shares: shares, recovery_threshold: threshold },
        keyStore: await keyStoreAt(model, place),
        autopilot: { server_stabilization_time: '1s' },
        mounts: { secret: { type: 'kv' } },
        policies: { admin: everything(model) },
        appRoles: {
          approle: {
            admin: {
              token_policies: ['admin'],
              token_ttl: '1h',
              secret_id_ttl: birth.adminExpires ? '720h' : 0,
            },
          },
        },
        emergencyLogin: birth.adminExpires,
        deliver({ role, role_id, secret_id }) {
          logins[role] = { role_id, secret_id };
        },
        async admin(vault) {
          const { role_id = '', secret_id = '' } = logins['admin'] ?? {};
          return vault.withToken((await vault.auth.approle().login({ role_id, secret_id })).client_token);
        },
      }),
    kill,
  );
  const end = /administrator's .*?expires at ([\d:.T-]+Z)/.exec(model.messages.join('\n'))?.[1];
  if (end && logins['admin']) logins['admin'].endsMs ??= Date.parse(end);
  return ending;
}

/** Initializes the cluster. If the keys were lost with a killed script, it starts over as the error advises. */
export async function firstBootstrap(model: Beginning, kill?: Kill): Promise<ShareSet> {
  const { site, members } = model;
  const place = { path: join(mkdtempSync(join(model.folder, 'init-')), 'keys'), scheme: firstScheme };
  await Promise.all(members.map(id => site.start(id, model.seal)));
  const ending = await bootstrap(model, place, kill);
  if (kill && 'code' in ending && wasReported(model, /data directory/)) {
    invariant(
      4,
      (await (await keyStoreAt(model, place)).load()) === undefined,
      'an error advises wiping a cluster whose keys are stored',
    );
    await Promise.all(members.map(site.wipe));
    return await firstBootstrap(model);
  }
  reportOf(ending);
  return readSet(model, place);
}

export const bootstrapSteps: readonly Step[] = [
  step('bootstrap again', {
    choices: { keys: anyOne, kill: kills(60) },
    async run(model, { keys, kill }) {
      await startStopped(model);
      const set = pick(model.sets, keys);
      const mark = await (await keyStoreAt(model, set)).loadMark?.();
      const ending = await bootstrap(model, set, kill);
      // A killed script may leave no cluster ID, and outdated keys then look like another cluster's.
      if (set !== model.valid && !mark?.clusterId && 'code' in ending && ending.code === 'CLUSTER_MISMATCH')
        return invariant(4, wasReported(model, /outdated/), 'outdated keys are blamed on another cluster');
      reportOf(ending);
      if (set === model.valid) return;
      model.met('bootstrap with outdated keys');
      const sameScheme = JSON.stringify(set.scheme) === JSON.stringify(model.valid.scheme);
      invariant(
        4,
        sameScheme || wasReported(model, /plan asks for/),
        'a bootstrap passes a scheme that the cluster does not have',
      );
      invariant(4, wasReported(model, /outdated/), 'a bootstrap passes an outdated key store');
    },
  }),
];
