/** The operator's actions between procedures. */
import type { VaultClient } from '../../../src/client.ts';
import { invariant, type Model, running, type ShareSet } from './model.ts';
import { namespaceMount } from './namespace.ts';
import { caughtUp, lacksKey, request, requestLeader, until } from './requests.ts';
import { reportOf, runScript } from './script.ts';

/** Returns whether a node that was just started is unsealed by its key service, or by these shares. */
export async function unseal(model: Model, id: string, set: ShareSet): Promise<boolean> {
  if (model.seal !== 'shamir')
    return await until(
      model,
      `${id} to unseal itself`,
      async () => (await request(model, id, 'sys/seal-status')).sealed === false,
    );
  const ending = await runScript(model, ({ node }) => model.product.unsealNode(node(id).vault, set.shares));
  const destroys = 'code' in ending && /(delete|wipe|empty) (its|the) data/.test(model.messages.at(-1) ?? '');
  invariant(4, !destroys, 'an error advises deleting the data of a member');
  return 'report' in ending;
}

export async function restart(model: Model, ids: readonly string[]): Promise<void> {
  await Promise.all(ids.map(model.site.stop));
  await Promise.all(ids.map(id => model.site.start(id, model.seal)));
}

export async function restartAndUnseal(model: Model, ids: readonly string[]): Promise<void> {
  await restart(model, ids);
  for (const id of ids)
    invariant(1, await unseal(model, id, model.valid), 'the valid shares do not open a node');
}

/** Call this when the stopped member runs again, or is no longer a member. */
export function forgetStopped(model: Model): void {
  model.stopped = undefined;
  model.neededByStopped = [];
  model.stoppedNeedsRestart = false;
}

/** Starts a stopped member, with the earlier shares if a report said that it needs them. */
export async function bringBack(model: Model, id: string): Promise<void> {
  await restart(model, [id]);
  for (const set of [model.valid, ...model.neededByStopped]) {
    if (set.destroyed || !(await unseal(model, id, set))) continue;
    await caughtUp(model, [id]);
    if (set !== model.valid) model.met('node opened with earlier shares');
    if (model.neededByStopped.length > 0 || model.stoppedNeedsRestart) await restartAndUnseal(model, [id]);
    invariant(
      4,
      !lacksKey(await request(model, id, 'sys/leader')),
      'a node cannot read the data, and no report warned of it',
    );
    return;
  }
  invariant(1, false, 'none of the reported shares unseal the node that was down');
}

export async function startStopped(model: Model): Promise<void> {
  if (model.stopped === undefined) return;
  await bringBack(model, model.stopped);
  forgetStopped(model);
  await caughtUp(model, running(model));
}

/**
 * Logs in as the administrator. After the announced expiry of that login, it uses the break-glass login and the
 * shares.
 */
export async function logIn(model: Model): Promise<void> {
  if (await logInAs(model, 'admin', 'approle')) return;
  const endsMs = model.logins['admin']?.endsMs ?? Number.POSITIVE_INFINITY;
  invariant(
    3,
    endsMs <= model.site.clock.nowMs(),
    'the administrator cannot log in, and no report warned of it',
  );
  invariant(3, await logInAs(model, 'emergency', 'emergency'), 'the break-glass login does not work');
  model.met('emergency login');
  reportOf(
    await runScript(model, ({ vault }) =>
      model.product.withRootToken(vault, model.valid.shares, root => renewAdmin(model, root)),
    ),
  );
  invariant(3, await logInAs(model, 'admin', 'approle'), 'a new secret_id does not work');
}

async function logInAs(model: Model, role: string, mount: string): Promise<boolean> {
  const { role_id, secret_id } = model.logins[role] ?? {};
  model.token = (
    await requestLeader(model, `auth/${mount}/login`, { role_id, secret_id })
  ).auth?.client_token;
  return model.token !== undefined;
}

export async function renewAdmin(model: Model, vault: VaultClient): Promise<void> {
  const nowMs = model.site.clock.nowMs();
  const { secret_id, secret_id_ttl } = Object(
    (await vault.write('auth/approle/role/admin/secret-id', {}))?.data,
  );
  model.logins['admin'] = {
    role_id: model.logins['admin']?.role_id ?? '',
    secret_id,
    endsMs: nowMs + secret_id_ttl * 1000,
  };
}

/** Mounts an engine for a new team, and moves the ordinary policy there. A standby caches both mounts and policies. */
export async function changeTeam(model: Model): Promise<void> {
  const team = ++model.teams;
  const policy = ['secret/*', `team-${team}/app`, `${namespaceMount}/*`]
    .map(path => `path "${path}" { capabilities = ["read"] }`)
    .join('\n');
  const writes = {
    [`sys/mounts/team-${team}`]: { type: 'kv' },
    [`team-${team}/app`]: { value: `of team ${team}` },
    'sys/policies/acl/ordinary': { policy },
  };
  for (const [path, body] of Object.entries(writes)) {
    const { status, errors } = await requestLeader(model, path, body);
    // A request that is retried after an election finds its own mount.
    invariant(
      3,
      status === 204 || /already in use/.test(String(errors)),
      `the administrator cannot write ${path}`,
    );
  }
  model.team = team;
}

export async function createToken(model: Model, policy: string, ttl: string): Promise<string> {
  const { auth } = await requestLeader(model, 'auth/token/create-orphan', { policies: [policy], ttl });
  invariant(3, auth?.client_token !== undefined, 'the administrator cannot create a token');
  return auth.client_token;
}

export async function writeSecret(model: Model, value: string): Promise<void> {
  const { status } = await requestLeader(model, 'secret/app', { value });
  invariant(3, status === 204, 'the administrator cannot write');
  model.secret = value;
}
