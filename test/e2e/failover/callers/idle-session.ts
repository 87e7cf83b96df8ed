import { sleep } from '../../../../src/core/wait.ts';
import { appRole, openSession, type Session } from '../../../../src/index.ts';
import { LeaseSet } from '../../../../src/secrets/index.ts';
import { waitForLeader } from '../cluster-state.ts';
import type { Caller, CallerContext } from './caller.ts';

/** Sends nothing but renewals. */
export const idleSession: Caller = context => holdSession(context);

/** Holds a token and a database lease while `work` runs. It must keep both beyond their TTL. */
export async function holdSession(
  { testbed, timeline, credentials, connect, note, violation }: CallerContext,
  work?: (session: Session) => Promise<void>,
): Promise<() => Promise<void>> {
  const { roleId, secretId } = credentials;
  const accessors: string[] = [];
  const session = await openSession(connect(), appRole({ roleId, secretId }), {
    onEvent(event) {
      note(`session: ${event.type} ${'code' in event ? event.code : ''}`);
      if (event.type === 'login') accessors.push(event.accessor);
    },
  });
  const leases = new LeaseSet(session, { onEvent: ({ type, code }) => note(`lease: ${type} ${code ?? ''}`) });
  const lease = await leases.issue('database/creds/app');
  const { leaseId } = lease;

  await Promise.all([sleep(testbed.clock, timeline.ttlMs + 1500), work?.(session)]);
  const leader = await waitForLeader(testbed, [await timeline.leader]);
  const token = await leader.request('POST', 'auth/token/lookup-accessor', { accessor: accessors[0] });
  const stored = await leader.request('PUT', 'sys/leases/lookup', { lease_id: leaseId });
  if (token.status !== 200) violation(`the server no longer has the token: ${token.status}`);
  if (stored.status !== 200) violation(`the server no longer has the lease: ${stored.status}`);
  if (accessors.length > 1) violation('the session replaced its token');
  if (!session.health().ready) violation(`the session is ${session.health().state}`);
  if (lease.leaseId !== leaseId) violation('the lease was replaced');
  if (!lease.usable) violation('the lease is not usable');
  return () => session.close();
}
