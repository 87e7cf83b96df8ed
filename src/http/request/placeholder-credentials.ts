import { warnOnce } from '../../core/warn-once.ts';
import { describeRequest } from '../errors/describe-request.ts';
import type { Call } from './call.ts';
import { placeholderPattern, placeholderProblem } from './placeholder-warning.ts';

const credentialNames =
  /pass|secret|token|key|jwt|otp|credential|signature|pkcs7|pem|ur[il]|mfa_|verifier|_json$|^(?:(?:role_)?id|code|pin|input)$/;
/** The names within these fields are the caller's own. */
const freeFormNames = /(?:data|meta)$/;
/** No KV engine can be mounted at these paths. */
const reservedPaths = /^\/v1\/(?:auth|sys|identity)\//;
/** Typed methods and `api` begin a route with the type of its engine. */
const engineRoutes =
  /^\w+ \/(?:\{\+)?(?:ad|alicloud|aws|azure|consul|database|gcp|gcpkms|kubernetes|ldap|mongodbatlas|nomad|pki|rabbitmq|ssh|terraform|totp|transit)\}?\//;

/** Warns if a credential in a request's JSON body is what a `Secret` prints, or embeds that, as a URL may. */
export function warnOfPlaceholderFields(call: Call, path: string, json: string): void {
  // Any other path may belong to a KV engine, which stores any text under any name.
  if (!reservedPaths.test(path) && !engineRoutes.test(call.route)) return;
  if (hasPlaceholder(JSON.parse(json), false)) warnOfPlaceholder(call, 'a credential in the request');
}

/** Warns that a `Secret` was converted to a string, once for each route. */
export function warnOfPlaceholder(call: Call, what: string): void {
  warnOnce(`${call.route} ${what}`, `${describeRequest(call)}: ${what} ${placeholderProblem}`, 'CREDENTIALS');
}

function hasPlaceholder(value: unknown, isCredential: boolean): boolean {
  if (typeof value === 'string') return isCredential && placeholderPattern.test(value);
  return Object.entries(value ?? {}).some(
    ([name, item]) =>
      !freeFormNames.test(name) && hasPlaceholder(item, isCredential || credentialNames.test(name)),
  );
}
