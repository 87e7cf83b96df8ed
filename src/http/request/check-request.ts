import { InvalidInputError } from '../../core/errors.ts';
import { formOf } from '../../core/options/form.ts';
import { isPlainName, normalize } from '../../core/options/names.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { hasWarned, warnOnce } from '../../core/warn-once.ts';
import { restricts } from './check-limits.ts';

/** Returns whether a field, by its normalized name, restricts or encrypts what the server issues. */
type Protects = (name: string, value: unknown) => boolean;

const encrypts: Protects = (name, value) => /pgpkeys?$/.test(name) && restricts(name, value);

const roleLimits =
  /ttl$|numuses$|period$|cidr|^(?:dis)?allowed|^denied|^notafter$|nodefaultpolicy$|bindip$|criticaloptions$/;
/** A PKI role allows these by default. */
const roleDefaults = /^allow(?:localhost|ipsans|wildcardcertificates)$/;

const limitsRole: Protects = (name, value) =>
  roleLimits.test(name) ? restricts(name, value) : roleDefaults.test(name) && value === false;

/**
 * Checks the request of a hand-written method. A request has no table, because newer servers have more fields. But their
 * fields are in snake_case, so one with a capital letter has no effect.
 *
 * @param example - The right form, such as `{ key }`.
 * @throws {@link InvalidInputError} if it is no object, or if shares would be in plaintext because of such a field.
 */
export function checkRequest(methodName: string, request: unknown, example: string): void {
  check(methodName, request, example, encrypts);
}

/** Checks a role like any request, and also rejects a limit in camelCase, without which the role would be wider. */
export function checkRole(methodName: string, request: unknown, example: string): void {
  check(methodName, request, example, limitsRole);
}

/** Returns whether one of these checks has warned of a field, so that the server's warning would say it twice. */
export function isReported(methodName: string | undefined, key: string): boolean {
  return methodName !== undefined && hasWarned(warningKey(methodName, key), 'options');
}

function warningKey(methodName: string, key: string): string {
  return `${methodName} request.${isPlainName(key) ? key : ''}`;
}

function check(methodName: string, request: unknown, example: string, protects: Protects): void {
  const fields = propertiesOf(request);
  if (typeof fields.toJSON === 'function' && formOf(request) === undefined) return;
  const form = request === undefined || request === null ? 'missing' : formOf(request);
  if (form !== undefined) {
    const advice = form === 'a promise' ? 'await it first' : `${methodName} takes ${example}`;
    throw new InvalidInputError('request', `must be an object, but is ${form}; ${advice}`);
  }
  for (const [key, value] of Object.entries(fields)) {
    if (value === undefined || !/[A-Z]/.test(key)) continue;
    const name = key
      .replace(/(?<=[a-z\d])(?=[A-Z])|-/g, '_')
      .toLowerCase()
      .replace(/_(?:ms|seconds)$/, '');
    const isProtective = (one: unknown): boolean => protects(normalize(key), one);
    if (isProtective(value) && !isProtective(fields[name]))
      throw new InvalidInputError(`request.${key}`, `has no effect here; use the field "${name}"`);
    const problem = isPlainName(key)
      ? `the field "${key}" has no effect; ${adviceOn(key, name)}`
      : 'a field with a capital letter has no effect (name not shown, it may be a secret)';
    warnOnce(warningKey(methodName, key), `${methodName}: ${problem}`, 'INPUT', 'options');
  }
}

function adviceOn(key: string, name: string): string {
  return key === 'timeoutMs' || /^on[A-Z]/.test(key)
    ? 'pass it with the options of the call'
    : `servers use snake_case, as in "${name}"`;
}
