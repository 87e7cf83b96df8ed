import { appRole, openSession, type VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import type { Login } from '../../servers/start-postgres.ts';
import type { Administrator } from './administrator.ts';

/** Uses only `ready()` and `onChange`, because `reissue()` would hide a wrong schedule. */
interface PassiveConsumer {
  readonly role: string;
  /** The credentials of the last `onChange`. */
  login: Login;
  /** The time from each rotation until its `onChange`. */
  readonly gapsMs: number[];
  ready(): Promise<Login>;
}

export interface PassiveService extends AsyncDisposable {
  readonly consumers: readonly PassiveConsumer[];
  /** The events of the sessions and of the dynamic user. Nothing but `renewed` is needed to keep them. */
  readonly events: ReadonlySet<string>;
}

/** Starts two sessions that cannot log in again, and a consumer for each database role. */
export async function startPassiveService(
  vault: VaultClient,
  administrator: Administrator,
  hasSchedules: boolean,
): Promise<PassiveService> {
  const periodic = await openSession(vault, appRole(await administrator.singleUseLogin('periodic')));
  const limited = await openSession(vault, appRole(await administrator.singleUseLogin('limited')));
  const leases = new LeaseSet(periodic);
  const consumers: PassiveConsumer[] = [];
  for (const role of (['dynamic', 'period', 'schedule'] as const).slice(0, hasSchedules ? 3 : 2)) {
    const path = `database/${role === 'dynamic' ? 'creds' : 'static-creds'}/${administrator.nameOf(role)}`;
    const user = await leases.issue<Login & { last_vault_rotation: string }>(path);
    const consumer: PassiveConsumer = {
      role,
      login: await user.ready(),
      gapsMs: [],
      ready: () => user.ready(),
    };
    user.onChange(login => {
      consumer.login = login;
      consumer.gapsMs.push(vault.clock.nowMs() - Date.parse(login.last_vault_rotation));
    });
    consumers.push(consumer);
  }
  const events = new Set<string>();
  for (const session of [periodic, limited]) session.onEvent(({ type }) => events.add(type));
  leases.onEvent(({ type, name }) => name.includes('/creds/') && events.add(type));
  return {
    consumers,
    events,
    async [Symbol.asyncDispose]() {
      await Promise.all([periodic.close(), limited.close()]);
    },
  };
}
