import { InvalidInputError } from '../../core/errors.ts';
import { isRecord, isSame } from '../../core/json.ts';
import { formOf } from '../../core/options/form.ts';
import { normalize } from '../../core/options/names.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { revealIfSecret } from '../../core/secret.ts';
import { warnOnce } from '../../core/warn-once.ts';
import { withoutFields } from '../../core/without-fields.ts';
import { checkRequest } from '../../http/request/check-request.ts';

type Fields = Readonly<Record<string, unknown>>;
type Stored = Fields | 'missing' | 'unknown';

/** Only reads have these fields. A write would store them as settings of the plugin, which every read shows. */
const readNames = ['connection_details', 'root_credentials_rotate_statements'];

/** A read masks the password of a URL, and percent-encodes a connection string that is no URL. */
const alteredByRead = /^[^/]*\/\/[^/:]*:xxxxx@|^\w+=\S*%20|%7B%7B(?:username|password)/;

/** The fields of `DatabaseConnectionInput` that have several words. */
const ownFields =
  /^(?:plugin(?:name|version)|connectionurl|allowedroles|verifyconnection|rootrotationstatements|passwordpolicy|usernametemplate)$/;

/** Reports our own fields in camelCase. Any other goes to the plugin, which may spell its fields that way. */
export function checkConnection(methodName: string, request: Fields): void {
  const own = Object.entries(request).filter(([name]) => ownFields.test(normalize(name)));
  const fields = formOf(request) === undefined ? Object.fromEntries(own) : request;
  checkRequest(methodName, fields, '{ plugin_name, connection_url }');
}

/**
 * Returns the body that writes a connection, which may have been spread from a read. Servers merge it into the
 * stored connection, so whatever it leaves out is kept.
 *
 * @param readStored - Only a request that looks like the result of a read needs the stored connection.
 */
export async function connectionBody(request: Fields, readStored: () => Promise<Stored>): Promise<Fields> {
  const hasDetails = isRecord(request['connection_details']);
  const hasStatements = Array.isArray(request['root_credentials_rotate_statements']);
  if (!hasDetails && !hasStatements && !alteredByRead.test(urlOf(request))) return request;

  const stored = await readStored();
  // If the token cannot read the connection, edits cannot be detected, so all of `connection_details` is written
  // back.
  const old = typeof stored === 'string' ? {} : movedFields(stored);
  const edits = Object.entries(movedFields(request)).filter(([name, value]) => !isSame(value, old[name]));
  // Vault's community edition returns an empty `rotation_policy`, but would store it as a setting of the plugin.
  const hasPolicy = request['rotation_policy'] || propertiesOf(stored).rotation_policy;
  const own = withoutFields(request, hasPolicy ? readNames : [...readNames, 'rotation_policy']);
  const body = Object.fromEntries(
    [...edits, ...Object.entries(own)].filter(([, value]) => value !== undefined),
  );
  // This is the only way to erase details that were stored inside the details.
  if (request['connection_details'] === null) body['connection_details'] = null;

  if (alteredByRead.test(urlOf(body))) {
    if (urlOf(body) === urlOf(old)) return withoutFields(body, ['connection_url']);
    if (!hasDetails && !alteredByRead.test(urlOf(old))) {
      // Nothing shows that this URL was read, so its password may really be "xxxxx".
      warnOfUrl('was sent as it is');
      return body;
    }
    if (stored !== 'unknown') throw new InvalidInputError('connection_url', `${urlProblem}; ${urlAdvice}`);
    warnOfUrl('was not sent');
    return withoutFields(body, ['connection_url']);
  }
  if (hasDetails && stored === 'missing' && lacksPassword(body)) {
    throw new InvalidInputError(
      'password',
      'is required to copy a connection, because a read does not return it; pass it, or "" if there is none',
    );
  }
  const hasOtherUser = stored !== 'unknown' && edits.some(([name]) => name === 'username');
  if (hasDetails && hasOtherUser && lacksPassword({ ...old, ...body })) {
    const message =
      'database.writeConnection: "username" changes, but the connection keeps its old password; pass "password" too';
    warnOnce(message, message);
  }
  return body;
}

/** Returns the fields that a read nests or renames, as a write takes them. */
function movedFields({ connection_details, root_credentials_rotate_statements }: Fields): Fields {
  return {
    ...(isRecord(connection_details) && withoutFields(connection_details, readNames)),
    root_rotation_statements: root_credentials_rotate_statements,
  };
}

function urlOf({ connection_url }: Fields): string {
  const url = revealIfSecret(connection_url);
  return typeof url === 'string' ? url : '';
}

/** Plugins without a URL, such as those for Redis and Cassandra, need a password with their user. */
function lacksPassword(body: Fields): boolean {
  if (body['password'] !== undefined) return false;
  return urlOf(body) === '' ? Boolean(body['username']) : urlOf(body).includes('{{password}}');
}

const urlProblem = 'is masked or percent-encoded as in the result of a read';
const urlAdvice = 'to set it, pass the original with {{username}} and {{password}}, and those two fields';

function warnOfUrl(outcome: string): void {
  const message = `database.writeConnection: "connection_url" ${urlProblem}, and ${outcome}; ${urlAdvice}`;
  warnOnce(message, message);
}
