/** What the operator does between procedures. */
import type { VaultClient } from '../../../src/client.ts';
import { ask, askLeader, caughtUp, lacksKey, until } from './ask.ts';
import { type Life, law, running, type ShareSet } from './model.ts';
import { reportOf, runScript } from './script.ts';

/** Returns whether a node that was just started is unsealed by its key service, or by these shares. */
export async function unseal(life: Life, id: string, set: ShareSet): Promise<boolean> {
  if (life.seal !== 'shamir')
    return await until(
      life,
      `${id} to unseal itself`,
      async () => (await ask(life, id, 'sys/seal-status')).sealed === false,
    );
  const ending = await runScript(life, ({ node }) => life.product.unsealNode(node(id).vault, set.shares));
  const destroys = 'code' in ending && /(delete|wipe|empty) (its|the) data/.test(life.heard.at(-1) ?? '');
  law(4, !destroys, 'an error advises deleting the data of a member');
  return 'report' in ending;
}

export async function restart(life: Life, ids: readonly string[]): Promise<void> {
  await Promise.all(ids.map(life.site.stop));
  await Promise.all(ids.map(id => life.site.start(id, life.seal)));
}

export async function restartAndUnseal(life: Life, ids: readonly string[]): Promise<void> {
  await restart(life, ids);
  for (const id of ids) law(1, await unseal(life, id, life.valid), 'the valid shares do not open a node');
}

/** Starts a member that was away, with the earlier shares if it was said to need them. */
export async function bringBack(life: Life, id: string): Promise<void> {
  await restart(life, [id]);
  for (const set of [life.valid, ...life.neededByStopped]) {
    if (set.destroyed || !(await unseal(life, id, set))) continue;
    await caughtUp(life, [id]);
    if (set !== life.valid) life.met('node opened with earlier shares');
    if (life.neededByStopped.length > 0 || life.stoppedNeedsRestart) await restartAndUnseal(life, [id]);
    law(4, !lacksKey(await ask(life, id, 'sys/leader')), 'a node cannot read the data, and nobody said so');
    return;
  }
  law(1, false, 'no shares that the operator was told of open the node that was away');
}

export async function startStopped(life: Life): Promise<void> {
  if (life.stopped === undefined) return;
  await bringBack(life, life.stopped);
  life.stopped = undefined;
  life.neededByStopped = [];
  life.stoppedNeedsRestart = false;
  await caughtUp(life, running(life));
}

/** Logs in as the administrator. After the announced end of that login, it takes the emergency login and the shares. */
export async function logIn(life: Life): Promise<void> {
  if (await logInAs(life, 'admin', 'approle')) return;
  const endsMs = life.logins['admin']?.endsMs ?? Number.POSITIVE_INFINITY;
  law(3, endsMs <= life.site.clock.nowMs(), 'the administrator cannot log in, and nobody had said so');
  law(3, await logInAs(life, 'emergency', 'emergency'), 'the emergency login does not work');
  life.met('emergency login');
  reportOf(
    await runScript(life, ({ vault }) =>
      life.product.withRootToken(vault, life.valid.shares, root => renewAdmin(life, root)),
    ),
  );
  law(3, await logInAs(life, 'admin', 'approle'), 'a new secret_id does not work');
}

async function logInAs(life: Life, role: string, mount: string): Promise<boolean> {
  const { role_id, secret_id } = life.logins[role] ?? {};
  life.token = (await askLeader(life, `auth/${mount}/login`, { role_id, secret_id })).auth?.client_token;
  return life.token !== undefined;
}

export async function renewAdmin(life: Life, vault: VaultClient): Promise<void> {
  const nowMs = life.site.clock.nowMs();
  const { secret_id, secret_id_ttl } = Object(
    (await vault.write('auth/approle/role/admin/secret-id', {}))?.data,
  );
  life.logins['admin'] = {
    role_id: life.logins['admin']?.role_id ?? '',
    secret_id,
    endsMs: nowMs + secret_id_ttl * 1000,
  };
}

/** Mounts an engine for a new team, and moves the ordinary policy there. A standby caches both mounts and policies. */
export async function changeTeam(life: Life): Promise<void> {
  const team = ++life.teams;
  const policy = ['secret/app', `team-${team}/app`]
    .map(path => `path "${path}" { capabilities = ["read"] }`)
    .join('\n');
  const writes = {
    [`sys/mounts/team-${team}`]: { type: 'kv' },
    [`team-${team}/app`]: { value: `of team ${team}` },
    'sys/policies/acl/ordinary': { policy },
  };
  for (const [path, body] of Object.entries(writes)) {
    const { status, errors } = await askLeader(life, path, body);
    // A request that is retried after an election finds its own mount.
    law(3, status === 204 || /already in use/.test(String(errors)), `the administrator cannot write ${path}`);
  }
  life.team = team;
}

export async function createToken(life: Life, policy: string, ttl: string): Promise<string> {
  const { auth } = await askLeader(life, 'auth/token/create-orphan', { policies: [policy], ttl });
  law(3, auth?.client_token !== undefined, 'the administrator cannot create a token');
  return auth.client_token;
}

export async function writeSecret(life: Life, value: string): Promise<void> {
  const { status } = await askLeader(life, 'secret/app', { value });
  law(3, status === 204, 'the administrator cannot write');
  life.secret = value;
}
