import { propertiesOf } from '../../core/properties-of.ts';
import type { IgnoredBy } from '../../http/response/unsupported-fields.ts';

/** The restrictions of roles, roots and certificates that a product lacks, each with the value that restricts nothing. */
const lacking = {
  vault: {
    not_before: '',
    not_before_bound: 'permit',
    not_after_bound: 'permit',
    allowed_ip_sans_cidr: '',
  },
  openbao: {
    serial_number_source: 'json-csr',
    permitted_email_addresses: '',
    permitted_ip_ranges: '',
    permitted_uri_domains: '',
    excluded_dns_domains: '',
    excluded_email_addresses: '',
    excluded_ip_ranges: '',
    excluded_uri_domains: '',
  },
} as const;

/** Returns the restrictions in a request that only one product applies. */
export function productLimits(request: unknown): IgnoredBy {
  const fields = propertiesOf(request);
  const given = (defaults: object): Record<string, unknown> =>
    Object.fromEntries(
      Object.entries(defaults).map(([name, none]) => [name, fields[name] !== none && fields[name]]),
    );
  return { vault: given(lacking.vault), openbao: given(lacking.openbao) };
}
