import { InvalidInputError } from '../../../core/errors.ts';
import { coreOf } from '../../cluster/node-of.ts';
import type { DatabaseUserAction, DatabaseUserChange } from '../../controls/database-users.ts';
import type { Place } from '../../endpoint/engine.ts';
import { Failure } from './records.ts';

export type User = Pick<DatabaseUserChange, 'connection' | 'role' | 'username' | 'statements'>;

/** Calls the test's listeners, which act as the database. An error that they throw becomes the database's error. */
export function changeUser(place: Place, user: User, action: DatabaseUserAction): void {
  // A standby forwards a request at its first write, so that write must come before the listeners are called.
  place.storage.put('last-change', place.core.now());
  const values: Readonly<Record<string, string>> = {
    name: user.username,
    username: user.username,
    ...('password' in action && { password: action.password }),
    ...('expiresAt' in action && {
      expiration: `${action.expiresAt.toISOString().slice(0, 19).replace('T', ' ')}+0000`,
    }),
  };
  const statements = user.statements.map(text =>
    text.replace(/\{\{(name|username|password|expiration)\}\}/g, (all, name: string) => values[name] ?? all),
  );
  for (const listener of coreOf(place).databaseListeners) {
    let result: unknown;
    try {
      result = listener({ ...action, ...user, mount: place.mount.path, statements });
    } catch (error) {
      throw new Failure(error instanceof Error ? error.message : String(error));
    }
    if (result instanceof Promise)
      throw new InvalidInputError('onDatabaseUser', 'the listener must not be async');
  }
}
