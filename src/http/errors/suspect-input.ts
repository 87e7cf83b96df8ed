import { propertiesOf } from '../../core/properties-of.ts';
import { Secret } from '../../core/secret.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import type { Call } from '../request/call.ts';
import { isLoginRequest } from './required-capability.ts';

/** What was sent, and how the server rejected it. */
interface Rejection {
  /** From `describeRequest`. */
  readonly request: string;
  readonly call: Pick<Call, 'body' | 'params'>;
  readonly headers: Readonly<Record<string, string>>;
  readonly status: number;
  readonly errors: readonly string[];
}

const loginFields = ['role_id', 'secret_id', 'role', 'jwt', 'token', 'password'] as const;

/**
 * Returns a hint if a value that the server has rejected looks like a mistake, such as a token in quotes. Such
 * values can be valid, so they are always sent unchanged. The hint never shows the value.
 */
export function suspectInput({ request, call, headers, status, errors }: Rejection): string | undefined {
  const message = errors.join('\n');
  // Vault reads the text after the last dot of a token as the ID of a namespace, and then responds with 500.
  if (message.includes('failed to look up namespace from the token'))
    return hintOn('token', headers['X-Vault-Token']) ?? 'check that the token was issued by this cluster';
  if (status === 404 && /^namespace not found/.test(message))
    return hintOn('namespace', headers['X-Vault-Namespace']);
  const body = propertiesOf(call.body);
  if (message.includes('wrapping token'))
    return hintOn('wrapping token', textOf(body['token']) ?? headers['X-Vault-Token']);
  if (!isLoginRequest(request)) return status === 403 ? hintOn('token', headers['X-Vault-Token']) : undefined;
  if (status !== 400 && status !== 403) return undefined;

  const hints = [
    ...loginFields.map(name => hintOn(name, textOf(body[name]))),
    ...Object.entries(call.params ?? {}).map(([name, value]) =>
      hintOn(name === 'username' || name === 'path' ? name : 'mount', value),
    ),
    /^(?:hvs\.|s\.\w{24})/.test(String(textOf(body['secret_id'])))
      ? 'the secret_id looks like a token; if it is a wrapping token, use wrappedSecretId'
      : undefined,
  ];
  return hints.filter(hint => hint !== undefined).join('; ') || undefined;
}

function hintOn(name: string, value: unknown): string | undefined {
  const problem = strayProblem(value);
  return problem && `the ${name} ${problem} unless that is intended`;
}

function textOf(value: unknown): unknown {
  return value instanceof Secret ? value.reveal() : value;
}
