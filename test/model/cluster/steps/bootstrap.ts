import { join } from 'node:path';
import { firstScheme, keyStoreAt, readSet } from '../custody.ts';
import { type Beginning, law, type ShareSet, wasTold } from '../model.ts';
import { startStopped } from '../operator.ts';
import { type Ending, type Kill, kills, reportOf, runToEnd } from '../script.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

const everything =
  'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }';

async function bootstrap(
  life: Beginning,
  place: Pick<ShareSet, 'path' | 'scheme'>,
  kill?: Kill,
): Promise<Ending<unknown>> {
  const { logins, birth } = life;
  const { shares, threshold } = place.scheme;
  life.token = undefined;
  const ending = await runToEnd(
    life,
    async ({ node }) =>
      await life.product.bootstrapCluster(life.members.map(node), {
        init:
          life.seal === 'shamir'
            ? { secret_shares: shares, secret_threshold: threshold }
            : { recovery_shares: shares, recovery_threshold: threshold },
        keyStore: await keyStoreAt(life, place),
        autopilot: { server_stabilization_time: '1s' },
        mounts: { secret: { type: 'kv' } },
        policies: { admin: everything },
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
  const end = /administrator's .*?expires at ([\d:.T-]+Z)/.exec(life.heard.join('\n'))?.[1];
  if (end && logins['admin']) logins['admin'].endsMs ??= Date.parse(end);
  return ending;
}

/** Makes the cluster. If the keys were lost with a killed script, it starts over as the error advises. */
export async function firstBootstrap(life: Beginning, kill: Kill | undefined): Promise<ShareSet> {
  const { site, members } = life;
  const place = { path: join(life.folder, 'first'), scheme: firstScheme };
  await Promise.all(members.map(id => site.start(id, life.seal)));
  const ending = await bootstrap(life, place, kill);
  if (kill && 'code' in ending && wasTold(life, /data directory/)) {
    law(
      4,
      (await (await keyStoreAt(life, place)).load()) === undefined,
      'an error gives up a cluster whose keys are stored',
    );
    await Promise.all(members.map(site.wipe));
    return await firstBootstrap(life, undefined);
  }
  reportOf(ending);
  return readSet(life, place);
}

export const bootstrapSteps: readonly Step[] = [
  step('bootstrap again', {
    choices: { keys: anyOne, kill: kills(60) },
    async run(life, { keys, kill }) {
      await startStopped(life);
      const set = pick(life.sets, keys);
      reportOf(await bootstrap(life, set, kill));
      if (set === life.valid) return;
      life.met('bootstrap with outdated keys');
      const sameScheme = JSON.stringify(set.scheme) === JSON.stringify(life.valid.scheme);
      law(
        4,
        sameScheme || wasTold(life, /plan asks for/),
        'a bootstrap passes a scheme that the cluster does not have',
      );
      law(4, wasTold(life, /outdated/), 'a bootstrap passes an outdated key store');
    },
  }),
];
