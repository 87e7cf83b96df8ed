import { propertiesOf } from '../../core/properties-of.ts';
import { warnOnce } from '../../core/warn-once.ts';
import type { Call } from '../request/call.ts';

/** What servers say in the normal course of a correct call. */
const routine: readonly RegExp[] = [
  // `ignored-parameters.ts` reports those that the caller has sent.
  /^Endpoint (?:ignored these unrecognized|replaced the value of these) parameters/,
  /^Tidy operation (?:successfully started|already in progress)/,
  /^Mount move has been queued/,
  /^Upgrading (?:mount from version|from non-versioned)/,
  /^A login request was issued that is subject to MFA validation/,
  // A user may get all policies from the auth method's own users and groups.
  /^no (?:LDAP|Okta) groups found/,
  // A secret's metadata that was read has this, even if the engine requires check-and-set.
  /cas_required" set to false, but is mandated by backend config/,
  // These follow every use of a documented value.
  /^Supplying a custom ID for the token|^default-\w+ has no useful meaning|^policy name was converted/,
  /^Read access to this endpoint should be controlled/,
  // A root CA cannot have these URLs before it exists.
  /^This mount hasn't configured any authority information access/,
  // A token role that was read has both names. `older-names.ts` rejects a value that would be lost.
  /^Both '\w+' and deprecated '\w+' value supplied/,
  // A PKI role may be written before its issuer, and may ask for leases.
  /^Issuing Certificate was set to default, but no default/,
  /^it is encouraged to disable generate_lease/,
  // `pki.writeRole` reports the first itself, and the result of `pki.revoke` shows the second.
  /^mutually exclusive values no_store=true and generate_lease=true/,
  /^certificate with serial \S+ already expired/,
  // A URL with its password is a supported form, for a connection whose password is never rotated.
  /^Password found in connection_url/,
  // Revoking a token twice is correct, and `revokeAccessor` rejects a value that cannot be an accessor.
  /^No token found/,
  // A minimum version of 0 allows every version of a transit key, as 1 does.
  /transit key numbering starts at 1/,
  // Deleting a namespace is idempotent, and a root token unlocks one without its key.
  /^requested namespace does not exist|^Namespace unlocked using sudo/,
];

const capped = /value is capped accordingly/;

/** Numbers and durations, such as `1h0m0s`, but not the digits in a name such as `team-2`. */
const numbers = /(?<![\w-])\d[\d.hms]*\b/g;

/**
 * Emits each warning of a server as a process warning, once, if the method's result has no place for it.
 *
 * @param warnings - They are already redacted.
 */
export function emitServerWarnings(call: Call, warnings: readonly string[]): void {
  const { methodName, returnsWarnings, body } = call;
  if (methodName === undefined || returnsWarnings) return;
  const { ttl, lease, period } = propertiesOf(body);
  for (const text of warnings) {
    if (routine.some(pattern => pattern.test(text))) continue;
    // Every renewal near the maximum is capped, and so is the mount's default TTL under a role with a lower maximum.
    if (capped.test(text) && !(ttl || lease || period)) continue;
    const message = `${methodName}: the server warns: ${text}`;
    const key = message.replace(numbers, '0');
    // A server quotes the names in a warning, such as that of each tenant's policy.
    const group = key.replace(/(["']).*?\1/g, '""');
    warnOnce(`${group} ${key}`, message, 'SERVER', 'server', group);
  }
}
