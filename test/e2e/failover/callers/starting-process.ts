import { appRole, openSession, type Session } from '../../../../src/index.ts';
import { type Caller, describeError } from './caller.ts';
import { readAppSecret, unexpectedFailures } from './reads.ts';

/** When processes start, relative to the failure. The first is logging in, and the last can meet a restarted node. */
const startsMs = [-7, 50, 1000];

/** Creates a client during the failure, logs in and reads. Each start must succeed. */
export const startingProcess: Caller = async context => {
  const { timeline, credentials, connect, violation } = context;
  const { roleId, secretId } = credentials;
  const sessions: Session[] = [];
  const start = async (atMs: number): Promise<void> => {
    await timeline.at(atMs);
    try {
      const session = await openSession(connect(), appRole({ roleId, secretId }));
      sessions.push(session);
      await readAppSecret(session.vault);
    } catch (error) {
      const call = { startMs: atMs, endMs: timeline.nowMs(), failure: describeError(error) };
      for (const { failure } of unexpectedFailures([call], context))
        violation(`the start at ${atMs} ms failed: ${failure}`);
    }
  };
  await Promise.all(startsMs.map(start));
  return async () => void (await Promise.all(sessions.map(session => session.close())));
};
