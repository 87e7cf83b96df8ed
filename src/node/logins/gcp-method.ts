import { reveal } from '../../core/secret.ts';
import type { AuthMethod, LoginContext } from '../../session/methods/auth-method.ts';
import {
  type MountOption,
  mountOf,
  optionalText,
  requiredText,
} from '../../session/methods/login-options.ts';
import { sendLogin } from '../../session/methods/send-login.ts';
import type { Environment } from '../environment/environment.ts';
import { watchedCredential } from '../files/watched-credential.ts';
import { askProvider, providerAddress, textsOf } from './ask-provider.ts';
import { rsaKey, signJwt } from './sign-jwt.ts';

export interface GcpMethodOptions extends MountOption {
  readonly role: string;
  /** The path of a service account's JSON key. Default: `GOOGLE_APPLICATION_CREDENTIALS`. */
  readonly keyFile?: string | undefined;
  /** Asked if there is no key. Default: `GCE_METADATA_HOST`, or `http://metadata.google.internal`. */
  readonly metadataAddress?: string | undefined;
  /** Default `process.env`. */
  readonly environment?: Environment | undefined;
}

/** Roles allow 15 minutes by default. The rest is room for clocks that differ. */
const lifetimeSeconds = 600;

/**
 * Returns the login method for a Google Cloud service account, for {@link openSession}. With a key file, which is read
 * anew for every login, it signs a JWT itself. Without one, it asks the metadata service for an identity token.
 *
 * Wire: `POST /auth/{gcp}/login`. Token: none. Retried: by the session.
 *
 * @example
 * ```ts
 * await openSession(vault, gcp({ role: 'app' }));
 * ```
 */
export function gcp(options: GcpMethodOptions): AuthMethod {
  const mount = mountOf('gcp', options);
  const role = requiredText('role', options.role);
  const { environment = process.env } = options;
  const path = optionalText('keyFile', options.keyFile) ?? environment['GOOGLE_APPLICATION_CREDENTIALS'];
  const file = path ? watchedCredential('gcp key', path) : undefined;
  const host = environment['GCE_METADATA_HOST'] || 'metadata.google.internal';
  const address = providerAddress('metadataAddress', options.metadataAddress ?? `http://${host}`);

  async function tokenOf({ vault, clock, signal }: LoginContext): Promise<string> {
    if (file === undefined) {
      const query = new URLSearchParams({ audience: `http://vault/${role}`, format: 'full' });
      const url = `${address}/computeMetadata/v1/instance/service-accounts/default/identity?${query}`;
      return await askProvider('gcp: the metadata service', {
        url,
        headers: { 'metadata-flavor': 'Google' },
        signal,
      });
    }
    const text = reveal(await file.read({ vault, signal, refused: false }));
    const key = textsOf('gcp: the key of a service account', text, [
      'private_key',
      'private_key_id',
      'client_email',
    ]);
    const iat = Math.floor(clock.nowMs() / 1000);
    const claims = { sub: key.client_email, aud: `vault/${role}`, iat, exp: iat + lifetimeSeconds };
    return signJwt(rsaKey('keyFile', key.private_key), { alg: 'RS256', kid: key.private_key_id }, claims);
  }

  return {
    name: 'gcp',
    login: async context =>
      await sendLogin(context, { type: 'gcp', mount, body: { role, jwt: await tokenOf(context) } }),
    watch: changed => file?.watch?.(changed) ?? (() => {}),
  };
}
