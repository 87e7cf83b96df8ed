import type { Storage } from '../../storage/storage.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

/** A user in the external directory that a real server would query. */
export type Account = {
  readonly name: string;
  readonly password: string;
  readonly groups: readonly string[];
};

export function putAccounts(storage: Storage, accounts: readonly Account[]): void {
  storage.put('directory', { accounts });
}

/** The account with this password, and with this name if one is given. Directories ignore the case of names. */
export function findAccount(storage: Storage, password: string, name?: string): Account | undefined {
  const directory = storage.get<{ readonly accounts: readonly Account[] }>('directory');
  if (directory === undefined)
    throw new UnsupportedByFake("a login without the directory's users", {
      test: 'supply them with fake.setDirectory(path, users)',
    });
  return directory.accounts.find(
    one => one.password === password && one.name.toLowerCase() === (name ?? one.name).toLowerCase(),
  );
}
