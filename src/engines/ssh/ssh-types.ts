import type { Duration } from '../../core/duration.ts';

export interface SshSignRequest {
  /** The content of a `.pub` file. */
  readonly public_key: string;
  /** User names, or host names for a host certificate. Default: the role's `default_user`. */
  readonly valid_principals?: string | readonly string[] | undefined;
  /** Default `user`. */
  readonly cert_type?: 'user' | 'host' | undefined;
  /** The TTL, by default that of the role. The server rejects more than the role's `max_ttl`. */
  readonly ttl?: Duration | undefined;
  /** The key id, which sshd logs. The role needs `allow_user_key_ids`. */
  readonly key_id?: string | undefined;
  /** For example `{ 'permit-pty': '' }`. Replaces the role's defaults. */
  readonly extensions?: Readonly<Record<string, string>> | undefined;
  readonly critical_options?: Readonly<Record<string, string>> | undefined;
}

export interface SshCertificate {
  /** The content of a `-cert.pub` file. */
  readonly signed_key: string;
  /** The serial number, in hex. */
  readonly serial_number: string;
}

/** A role. Its lists are comma-separated strings, and `*` allows everything. */
export interface SshRole {
  /** Default `ca`. A role of one-time passwords (`otp`) signs nothing, so its settings for certificates are empty. */
  readonly key_type?: 'ca' | 'otp' | (string & {});
  readonly allow_user_certificates: boolean;
  readonly allow_host_certificates: boolean;
  readonly allowed_users: string;
  readonly allowed_users_template: boolean;
  readonly default_user: string;
  readonly default_user_template: boolean;
  readonly allowed_domains: string;
  readonly allowed_domains_template: boolean;
  readonly allow_bare_domains: boolean;
  readonly allow_subdomains: boolean;
  readonly allowed_extensions: string;
  readonly default_extensions: Readonly<Record<string, string>>;
  readonly default_extensions_template: boolean;
  readonly allowed_critical_options: string;
  readonly default_critical_options: Readonly<Record<string, string>>;
  readonly allow_user_key_ids: boolean;
  readonly key_id_format: string;
  readonly allowed_user_key_lengths: Readonly<Record<string, readonly number[]>>;
  readonly algorithm_signer: string;
  /** The TTL in seconds, or 0 for that of the mount. */
  readonly ttl: number;
  readonly max_ttl: number;
  readonly not_before_duration: number;
  /**
   * Whether a certificate may name no principal, which can make it valid for any user or host. OpenBao also allows
   * that if `allowed_users`, or for a host `allowed_domains`, is `*`.
   */
  readonly allow_empty_principals?: boolean;
  /** OpenBao only: the CA that signs. */
  readonly issuer_ref?: string;
  /** OpenBao only. */
  readonly allow_commas_in_identity_templates?: boolean;
  /** OpenBao 2.7 and later only. */
  readonly allow_wildcards_in_identity_templates?: boolean;
  /** For `otp`: the networks of the hosts. */
  readonly cidr_list?: string;
  /** For `otp`: the exceptions to `cidr_list`. */
  readonly exclude_cidr_list?: string;
  /** For `otp`: the port that is returned with a password. Default 22. */
  readonly port?: number;
}

export type SshRoleInput = {
  readonly [Name in keyof SshRole]?:
    | (Name extends 'ttl' | 'max_ttl' | 'not_before_duration' ? Duration : SshRole[Name])
    | undefined;
};

export interface SshCaRequest {
  /** Default: RSA with 4096 bits. */
  readonly key_type?: 'rsa' | 'ec' | 'ed25519' | undefined;
  readonly key_bits?: number | undefined;
  /** OpenBao only: the name for a role's `issuer_ref`. */
  readonly issuer_name?: string | undefined;
}
