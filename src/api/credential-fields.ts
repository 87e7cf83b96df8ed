import type { Secret } from '../core/secret.ts';

/** The names of the request fields that can hold a credential, key material or plaintext. */
type CredentialName<Path> =
  // The `id` of a new token is the token itself.
  | (Path extends `create${string}` ? 'id' : never)
  | `${string}${'password' | 'secret' | 'token' | 'key' | 'jwt' | 'otp' | 'nonce' | 'request_headers'}`
  | 'backup'
  | 'bindpass'
  | 'code'
  | 'code_verifier'
  | 'connection_uri'
  | 'credentials'
  | 'identity_request_url'
  | 'input'
  | 'keytab'
  | 'mfa_code'
  | 'password_hash'
  | 'pem_bundle'
  | 'pkcs7'
  | 'plaintext'
  | 'role_id'
  | 'secret_id'
  | 'settings_file_base64'
  | 'signature'
  | 'url';

/** A path parameter is never a `Secret`, because errors show the path. */
type OrSecret<Value, Name, Path> =
  Name extends CredentialName<Path>
    ? Path extends `${string}{${'' | '+'}${Name}}${string}`
      ? Value
      : string extends Value
        ? Value | Secret
        : Value
    : Value;

/** The fields of a request in which each credential may be a `Secret`, or `never` if it has none. */
export type WithSecrets<Fields, Path> = [keyof Fields & CredentialName<Path>] extends [never]
  ? never
  : { [Name in keyof Fields]: OrSecret<Fields[Name], Name, Path> };
