import { InvalidInputError } from '../../core/errors.ts';
import { settle } from '../cluster/settle.ts';
import { checkKeys } from '../controls/check-argument.ts';
import type { Harness } from '../dispatch/harness.ts';
import { putAccounts } from '../engines/directory/accounts.ts';

/**
 * Users by name. For GitHub, `password` is the user's token and `groups` are the teams. For AWS, the name is an ARN and
 * `password` is its access key id.
 */
export type DirectoryUsers = Readonly<
  Record<string, { readonly password: string; readonly groups?: readonly string[] }>
>;

/** Replaces the users of the directory behind an auth method. */
export function setDirectory(harness: Harness, path: string, users: DirectoryUsers): void {
  harness.life.check('setDirectory');
  if (typeof users !== 'object' || users === null || Array.isArray(users)) {
    throw new InvalidInputError('setDirectory users', 'must be an object with a property for each user');
  }
  const accounts = Object.entries(users).map(([name, user]) => {
    const { password, groups = [] } = user ?? {};
    const where = `setDirectory users.${name}`;
    if (typeof password !== 'string' || !Array.isArray(groups))
      throw new InvalidInputError(where, 'must have a string "password", and may have a list "groups"');
    checkKeys('setDirectory', where, user, ['password', 'groups']);
    return { name, password, groups: groups.map(String) };
  });
  settle(harness);
  const node = harness.nodes.find(one => one.isActive);
  if (node === undefined)
    throw new InvalidInputError('setDirectory', 'no node is active; initialize and unseal first');
  const mount = node.core.mounts.at(`auth/${String(path).replace(/^auth\/|\/$/g, '')}/`);
  if (mount === undefined || !/^(?:ldap|radius|okta|github|aws)$/.test(mount.type)) {
    throw new InvalidInputError(
      'setDirectory path',
      'must be where ldap, radius, okta, github or aws is enabled',
    );
  }
  putAccounts(node.core.mounts.storage(mount), accounts);
  node.group?.changes.spread();
}
