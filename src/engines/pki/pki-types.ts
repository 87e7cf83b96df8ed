import type { Duration } from '../../core/duration.ts';

/** Several names: a list, or one string with commas. */
export type NameList = string | readonly string[];

/** The names and the lifetime of a certificate. The role decides which are allowed. */
export interface CertificateRequest {
  readonly common_name?: string | undefined;
  /** More DNS names and email addresses. */
  readonly alt_names?: NameList | undefined;
  readonly ip_sans?: NameList | undefined;
  readonly uri_sans?: NameList | undefined;
  /** Each as `<oid>;UTF8:<value>`. */
  readonly other_sans?: NameList | undefined;
  readonly user_ids?: NameList | undefined;
  readonly exclude_cn_from_sans?: boolean | undefined;
  /** The TTL, by default that of the role. The server caps it at the role's `max_ttl`. */
  readonly ttl?: Duration | undefined;
}

export interface PkiRequest extends CertificateRequest {
  /** A fixed expiry instead of `ttl`, such as `2030-01-01T00:00:00Z`. */
  readonly not_after?: string | undefined;
  /** OpenBao only: a fixed start, in the same format. */
  readonly not_before?: string | undefined;
  /** The `serialNumber` attribute of the subject, which is not the certificate's serial number. */
  readonly serial_number?: string | undefined;
  /**
   * Default `pem`. `der` is returned as base64. With `pem_bundle`, `certificate` contains the private key
   * too.
   */
  readonly format?: 'pem' | 'der' | 'pem_bundle' | undefined;
  readonly remove_roots_from_chain?: boolean | undefined;
}

export interface PkiIssueRequest extends PkiRequest {
  /** Default `der`, which means PKCS #1 or SEC 1, encoded as `format` says. */
  readonly private_key_format?: 'der' | 'pkcs8' | undefined;
  /** OpenBao only, for a role whose `key_type` is `any`. */
  readonly key_type?: 'rsa' | 'ec' | 'ed25519' | (string & {}) | undefined;
  /** OpenBao only, with `key_type`. */
  readonly key_bits?: number | undefined;
}

export interface PkiSignRequest extends PkiRequest {
  /** A certificate signing request as PEM. */
  readonly csr: string;
}

export interface SignedCertificate {
  readonly certificate: string;
  readonly issuing_ca: string;
  /** The CA chain, with the issuer first. It is absent if `remove_roots_from_chain` leaves nothing. */
  readonly ca_chain?: readonly string[];
  /** The serial number, in hex with colons. */
  readonly serial_number: string;
  /** When the certificate expires, in seconds since the Unix epoch. */
  readonly expiration: number;
  /** OpenBao only, and not for a root: when it becomes valid, in seconds since the Unix epoch. */
  readonly not_before?: number;
  /** Vault only: the identifier of the issuer's key, in hex with colons. */
  readonly authority_key_id?: string;
  /** The server's warnings, and one for each name that it left out. Absent if there are none. */
  readonly warnings?: readonly string[];
}

export interface IssuedCertificate extends SignedCertificate {
  /** The private key. The server keeps no copy. */
  readonly private_key: string;
  readonly private_key_type: string;
}

export interface StoredCertificate {
  readonly certificate: string;
  /** When the certificate was revoked, in seconds since the Unix epoch, or 0 if it is not revoked. */
  readonly revocation_time: number;
  /** The same time in RFC 3339 format, or empty. */
  readonly revocation_time_rfc3339?: string;
  /** The issuer of a revoked certificate. */
  readonly issuer_id?: string;
}

/** The settings of a role. All servers have those that are not optional. */
export interface PkiRole {
  readonly issuer_ref: string;
  /** The TTL in seconds, or 0 for that of the mount. */
  readonly ttl: number;
  readonly max_ttl: number;
  /** Seconds by which a certificate is backdated, for peers whose clock is behind. */
  readonly not_before_duration: number;
  readonly not_after: string;
  readonly allowed_domains: readonly string[];
  readonly allowed_domains_template: boolean;
  readonly allow_bare_domains: boolean;
  readonly allow_subdomains: boolean;
  readonly allow_glob_domains: boolean;
  readonly allow_wildcard_certificates: boolean;
  readonly allow_localhost: boolean;
  readonly allow_any_name: boolean;
  readonly allow_ip_sans: boolean;
  readonly allowed_uri_sans: readonly string[];
  readonly allowed_uri_sans_template: boolean;
  readonly allowed_other_sans: readonly string[];
  readonly allowed_serial_numbers: readonly string[];
  readonly allowed_user_ids: readonly string[];
  readonly enforce_hostnames: boolean;
  readonly require_cn: boolean;
  readonly cn_validations: readonly string[];
  readonly use_csr_common_name: boolean;
  readonly use_csr_sans: boolean;
  readonly server_flag: boolean;
  readonly client_flag: boolean;
  readonly code_signing_flag: boolean;
  readonly email_protection_flag: boolean;
  readonly key_type: 'rsa' | 'ec' | 'ed25519' | 'any' | (string & {});
  readonly key_bits: number;
  readonly signature_bits: number;
  readonly use_pss: boolean;
  readonly key_usage: readonly string[];
  readonly ext_key_usage: readonly string[];
  readonly ext_key_usage_oids: readonly string[];
  readonly policy_identifiers: readonly string[];
  readonly basic_constraints_valid_for_non_ca: boolean;
  readonly ou: readonly string[];
  readonly organization: readonly string[];
  readonly country: readonly string[];
  readonly locality: readonly string[];
  readonly province: readonly string[];
  readonly street_address: readonly string[];
  readonly postal_code: readonly string[];
  /**
   * Whether each certificate gets a lease, and is revoked together with the token that requested it. OpenBao before 2.7.3
   * does not revoke it with a token of a parent namespace.
   */
  readonly generate_lease: boolean;
  /**
   * Whether the server skips storing certificates. They then cannot be listed, or revoked by serial number.
   */
  readonly no_store: boolean;
  /** OpenBao only. */
  readonly allow_globs_in_identity_templates?: boolean;
  /** OpenBao only: the networks that `ip_sans` must be in. */
  readonly allowed_ip_sans_cidr?: readonly string[];
  /** OpenBao only: a fixed start for all certificates. */
  readonly not_before?: string;
  /** OpenBao only: the limit on a request's `not_before`. */
  readonly not_before_bound?: 'permit' | 'duration' | 'forbid' | (string & {});
  /** OpenBao only: the limit on a request's `not_after`, which may also be a timestamp. */
  readonly not_after_bound?: 'permit' | 'ttl-limited' | 'forbid' | (string & {});
  /** Vault only: whether the subject's `serial_number` may come from a CSR. */
  readonly serial_number_source?: 'json-csr' | 'json' | (string & {});
}

export type PkiRoleInput = {
  readonly [Name in keyof PkiRole]?:
    | (Name extends 'ttl' | 'max_ttl' | 'not_before_duration' ? Duration : PkiRole[Name])
    | undefined;
};

export interface PkiRootRequest
  extends Pick<
      PkiRoleInput,
      | 'ttl'
      | 'key_type'
      | 'key_bits'
      | 'ou'
      | 'organization'
      | 'country'
      | 'not_before_duration'
      | 'signature_bits'
      | 'use_pss'
    >,
    Pick<
      PkiRequest,
      | 'alt_names'
      | 'ip_sans'
      | 'uri_sans'
      | 'other_sans'
      | 'exclude_cn_from_sans'
      | 'not_after'
      | 'not_before'
      | 'serial_number'
    > {
  readonly common_name: string;
  readonly issuer_name?: string | undefined;
  readonly max_path_length?: number | undefined;
  readonly key_name?: string | undefined;
  /** Default `pem`. */
  readonly format?: PkiRequest['format'] | (string & {});
  readonly locality?: NameList | undefined;
  readonly province?: NameList | undefined;
  readonly street_address?: NameList | undefined;
  readonly postal_code?: NameList | undefined;
  readonly key_usage?: NameList | undefined;
  /** OpenBao only. */
  readonly ext_key_usage?: NameList | undefined;
  /** OpenBao only. */
  readonly ext_key_usage_oids?: NameList | undefined;
  /** A name constraint: the domains for which this CA may issue certificates. */
  readonly permitted_dns_domains?: NameList | undefined;
  /** Vault only. */
  readonly permitted_email_addresses?: NameList | undefined;
  /** Vault only. */
  readonly permitted_ip_ranges?: NameList | undefined;
  /** Vault only. */
  readonly permitted_uri_domains?: NameList | undefined;
  /** Vault only. */
  readonly excluded_dns_domains?: NameList | undefined;
  /** Vault only. */
  readonly excluded_email_addresses?: NameList | undefined;
  /** Vault only. */
  readonly excluded_ip_ranges?: NameList | undefined;
  /** Vault only. */
  readonly excluded_uri_domains?: NameList | undefined;
}
