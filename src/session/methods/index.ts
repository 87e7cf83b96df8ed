/** The login methods other than AppRole and tokens. They run wherever the client does, and read no files. */
export {
  type GithubMethodOptions,
  github,
  type JwtMethodOptions,
  jwt,
  type KubernetesMethodOptions,
  kubernetes,
} from './bearer-methods.ts';
export { type CertMethodOptions, cert } from './cert-method.ts';
export { firstOf } from './first-of.ts';
export type { MountOption } from './login-options.ts';
export { type OktaMethodOptions, okta } from './okta-method.ts';
export { ldap, type PasswordMethodOptions, radius, userpass } from './password-methods.ts';
export { type WrappedSecretIdOptions, wrappedSecretId } from './wrapped-secret-id.ts';
