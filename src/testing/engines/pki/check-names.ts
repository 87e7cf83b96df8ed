import { globMatches } from '../../engine-parts/glob-matches.ts';
import type { Facts } from '../../wire/flavor.ts';
import { errorResponse } from '../../wire/server-error.ts';
import type { AlternativeNames } from '../../x509/names.ts';
import { hasEmptyLabel, isHostPattern, isTooLong } from './certificate-request.ts';
import type { Role } from './pki-role.ts';

export interface RequestedNames extends AlternativeNames {
  readonly commonName: string;
  readonly via: 'CSR' | 'the API';
}

/** Rejects names that the role does not allow. */
export function checkNames(
  role: Role,
  { commonName, names, ips, uris, via }: RequestedNames,
  facts: Facts,
): void {
  if (commonName === '' && role.require_cn) {
    throw errorResponse(
      'the common_name field is required, or must be provided in a CSR with "use_csr_common_name" set to true, unless "require_cn" is set to false',
    );
  }
  if (commonName !== '' && !allows(role, commonName, facts))
    throw errorResponse(`common name ${commonName} not allowed by this role`);
  const other = names.find(name => !allows(role, name, facts));
  if (other !== undefined) {
    throw errorResponse(
      `${other.includes('@') ? 'email address' : 'subject alternate name'} ${other} not allowed by this role`,
    );
  }
  if (ips.length > 0 && !role.allow_ip_sans) {
    const inVault = via === 'CSR' ? 'some via CSR' : `[${ips.join(' ')}]`;
    throw errorResponse(
      `IP Subject Alternative Names are not allowed in this role, but was provided ${facts.openbao ? `via ${via}` : inVault}`,
    );
  }
  if (uris.every(uri => role.allowed_uri_sans.some(glob => globMatches(glob, uri)))) return;
  throw errorResponse(
    role.allowed_uri_sans.length === 0
      ? `URI Subject Alternative Names are not allowed in this role, but were provided via ${via}`
      : `URI Subject Alternative Names were provided via ${via} which are not valid for this role`,
  );
}

export function checkUserIds({ allowed_user_ids: allowed }: Role, userIds: readonly string[]): void {
  const wrong = userIds.find(
    id => !allowed.some(each => each.toLowerCase() === id.toLowerCase() || globMatches(each, id)),
  );
  if (wrong !== undefined) throw errorResponse(`user_id ${wrong} is not allowed by this role`);
}

/** A label with a wildcard does not count towards the limits on length. */
function isValidHost(host: string, facts: Facts): boolean {
  return (
    isHostPattern(host) && !hasEmptyLabel(host, facts) && !isTooLong(host.replace(/^[^.]*\*[^.]*\.?/, ''))
  );
}

function allows(role: Role, name: string, facts: Facts): boolean {
  const host = name.slice(name.indexOf('@') + 1);
  if (host.includes('@')) return false;
  const isWildcard = host === name && /^[^.*]*\*[^*]*$/.test(host);
  if (host.includes('*') && !(isWildcard && role.allow_wildcard_certificates)) return false;
  if (role.enforce_hostnames && !isValidHost(host, facts)) return false;
  if (role.allow_any_name) return true;
  const isBelow = (domain: string): boolean => role.allow_subdomains && host.endsWith(`.${domain}`);
  if (role.allow_localhost && ['localhost', 'localdomain'].some(local => host === local || isBelow(local)))
    return true;
  // Only Vault ignores the case in a glob.
  const fold = (text: string): string => (facts.openbao ? text : text.toLowerCase());
  return role.allowed_domains.some(
    domain =>
      isBelow(domain) ||
      (role.allow_bare_domains && [name, host].some(each => each.toLowerCase() === domain.toLowerCase())) ||
      (role.allow_glob_domains && domain.includes('*') && globMatches(fold(domain), fold(name))),
  );
}
