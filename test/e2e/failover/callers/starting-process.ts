import { appRole, openSession, type Session } from '../../../../src/index.ts';
import { type Caller, describeError } from './caller.ts';
import { readAppSecret } from './reads.ts';

/** When processes start, relative to the failure. The first is logging in, and the last can meet a restarted node. */
const startsMs = [-7, 50, 1000];

/** Creates a client during the failure, logs in and reads. Each start must succeed. */
export const startingProcess: Caller = async ({ timeline, credentials, connect, violation }) => {
  const { roleId, secretId } = credentials;
  const sessions: Session[] = [];
  const start = async (atMs: number): Promise<void> => {
    await timeline.at(atMs);
    try {
      const session = await openSession(connect(), appRole({ roleId, secretId }));
      sessions.push(session);
      await readAppSecret(session.vault);
    } catch (error) {
      violation(`the start at ${atMs} ms failed: ${describeError(error)}`);
    }
  };
  await Promise.all(startsMs.map(start));
  return async () => void (await Promise.all(sessions.map(session => session.close())));
};
