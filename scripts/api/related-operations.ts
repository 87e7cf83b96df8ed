import type { OperationName } from './operation.ts';

/** Each pattern matches operations that return the same object, so that a response of one is evidence for all. */
const groups: readonly RegExp[] = [
  /^auth\/token \w+ lookup/,
  /^auth\/approle write role\/\S+\/lookup$/,
  /^aws (?:read|write) (?:creds|sts)\//,
  /^identity (?:read entity\/|write lookup\/entity)/,
  /^identity (?:read group\/|write lookup\/group)/,
  /^identity write entity(?:$|\/id|\/name)/,
  /^identity write group(?:$|\/id|\/name)/,
  /^identity write (?:entity-alias|group-alias|alias|persona)/,
  /^identity read (?:entity-alias|group-alias|alias|persona)\//,
  /^identity write mfa\/method\/totp\/(?:admin-)?generate/,
  /^identity write mfa\/method\/\w+$/,
  /^identity read oidc\/.*\.well-known\/keys$/,
  /^identity list (?:entity-alias|group-alias|alias|persona)\//,
  /^kv2 (?:list|scan) detailed-metadata/,
  /^pki write \S*acme\/(?:new-)?account/,
  /^sys list policies\/detailed\//,
  /^kv2 (?:write|patch) data\//,
  /^pki write (?:root\/generate|root\/rotate|issuers\/generate\/root)\//,
  /^pki write (?:intermediate\/generate|issuers\/generate\/intermediate)\//,
  /^pki write (?:issuer\/[^/]+\/)?issue\//,
  /^pki write (?:issuer\/[^/]+\/)?sign(?:-verbatim|\/)/,
  /^pki write \S+\/sign-self-issued$/,
  /^pki write (?:issuers\/import\/|config\/ca$|intermediate\/set-signed)/,
  /^pki write revoke/,
  /^pki (?:read|write|patch) issuer\/[^/]+$/,
  /^pki (?:read|write|patch) roles\/[^/]+$/,
  /^sys (?:read seal-status|write unseal)$/,
  /^sys read (?:mounts|auth)\/\S+\/tune$/,
  /^sys (?:read|write|patch) namespaces\/\{\+?path\}$/,
  /^transit (?:read|write) keys\/[^/]+(?:\/config|\/rotate|\/trim)?$/,
  /^transit write sign\//,
  /^transit write verify\//,
  /^transit write hmac\//,
];

/** Returns the operations among `all` that return the same object as this one, including itself. */
export function relatedOperations(
  name: OperationName,
  all: readonly OperationName[],
): readonly OperationName[] {
  const group = groups.find(pattern => pattern.test(name));
  return group === undefined ? [name] : all.filter(other => group.test(other));
}
