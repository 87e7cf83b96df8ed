import { InvalidInputError } from '../errors.ts';
import { propertiesOf } from '../properties-of.ts';
import { revealIfSecret } from '../secret.ts';

/** What a client says about its requests. Stubs, and clients of earlier releases, lack these members. */
export interface Identity {
  readonly requestNamespace?: string | undefined;
  /** Returns `undefined` if the client has no token, or cannot know it before a request. */
  usesToken?(token: string): boolean | undefined;
}

/** The prefixes of service, batch and recovery tokens. Any other `token`, such as a user's JWT, may not be meant for us. */
const vaultToken = /^(?:hv)?[sbr]\.[\w.-]{20,}$/;

/**
 * Checks a `token` or a `namespace` that a call cannot obey. Returns the advice for a warning, or `undefined` if the
 * client has the same, so that nothing is lost.
 *
 * @throws {@link InvalidInputError} for a Vault token that is not the client's, whose privileges the call would use.
 */
export function checkIdentity(
  name: 'token' | 'namespace',
  value: unknown,
  source: object | undefined,
): string | undefined {
  const client = (propertiesOf(source).vault ?? source) as Identity | undefined;
  const text = revealIfSecret(value);
  if (name === 'namespace') {
    const bare = (path: unknown): string => String(path).replace(/^\/+|\/+$|^root\/?$/g, '');
    const isSame = typeof text === 'string' && bare(text) === bare(client?.requestNamespace ?? '');
    return isSame ? undefined : 'use a client from withNamespace(namespace)';
  }
  const token = typeof text === 'string' ? text.trim() : '';
  const isOwn = client?.usesToken?.(token);
  const advice = 'use a client from withToken(token)';
  if (isOwn === false && vaultToken.test(token))
    throw new InvalidInputError(
      'token',
      `is not an option; the call would use the client's token, so ${advice}`,
    );
  return isOwn ? undefined : advice;
}
