import type { Session, SessionEvent } from '../../../src/index.ts';
import type { FakeClock } from '../../../src/testing/controls/fake-clock.ts';

/** Advances a session's clock in one step, and waits for its next event of one of these types. */
export function skipToEvent(
  session: Pick<Session, 'onEvent'>,
  clock: FakeClock,
  by: string,
  ...types: readonly SessionEvent['type'][]
): Promise<SessionEvent> {
  return new Promise(resolve => {
    const stop = session.onEvent(event => {
      if (!types.includes(event.type)) return;
      stop();
      resolve(event);
    });
    clock.advance(by);
  });
}
