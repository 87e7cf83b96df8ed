import type { VaultClient } from '../../../../src/client.ts';
import { appRole, openSession } from '../../../../src/index.ts';
import { type Caller, describeError } from './caller.ts';
import { readAppSecret } from './reads.ts';
import { withDeadline } from './with-deadline.ts';

/** Far above an election on a busy machine, and far below the 60 s for which a connection attempt may hang. */
const deadlineMs = 30_000;

/**
 * Calls with clients that have not noticed that an address drops packets. Nothing can be sent there, so a write, a
 * login and a revocation have the same bound as a read.
 */
export const unsentCalls: Caller = async context => {
  const { testbed, timeline, credentials, path, connect, servedWithinMs, violation } = context;
  const { token, roleId, secretId } = credentials;
  const login = appRole({ roleId, secretId });
  await timeline.at(-2000);
  const [reader, writer, admin] = [connect(token), connect(token), connect(token)];
  const write = (vault: VaultClient, signal?: AbortSignal): Promise<unknown> =>
    vault.write(`secret/data/${path}`, { data: {} }, { signal });
  await Promise.all([readAppSecret(reader), write(writer), readAppSecret(admin)]);
  let accessor: string | undefined;
  const session = await openSession(connect(), login, {
    onEvent(event) {
      if (event.type === 'login') accessor = event.accessor;
    },
  });
  const sessions = [session];
  await timeline.injected;
  // A request on a connection whose close the client has not seen yet would count as sent.
  await timeline.at(timeline.nowMs() + 100);

  const calls: Record<string, (signal: AbortSignal) => Promise<unknown>> = {
    'a read': signal => readAppSecret(reader, signal),
    'a write': signal => write(writer, signal),
    'the write of a new client': signal => write(connect(token), signal),
    'an idempotent write': signal =>
      admin.sys.policies.write(path, 'path "a" { capabilities = ["read"] }', { signal }),
    'a login': async signal => sessions.push(await openSession(connect(), login, { signal })),
    // Its default timeout is shorter than an election, and on a busy machine even shorter than a failover.
    'session.close()': () =>
      timeline.leader.then(() => session.close(testbed.hasExactTime ? {} : { timeoutMs: deadlineMs })),
  };
  await Promise.all(
    Object.entries(calls).map(async ([name, call]) => {
      const failure = await withDeadline(testbed.clock, deadlineMs, call).then(
        () => undefined,
        describeError,
      );
      const tookMs = Math.round(timeline.nowMs() - timeline.leaderMs);
      if (failure !== undefined) violation(`${name} failed: ${failure}`);
      else if (testbed.hasExactTime && tookMs > servedWithinMs)
        violation(`${name} ended ${tookMs} ms after there was a leader, not within ${servedWithinMs}`);
    }),
  );
  const leader = await timeline.leader;
  const { status, text } = await leader.request('POST', 'auth/token/lookup-accessor', { accessor });
  if (!/invalid accessor|bad token/.test(text))
    violation(`session.close() did not revoke the token: ${status}`);
  return async () => void (await Promise.all(sessions.map(one => one.close())));
};
