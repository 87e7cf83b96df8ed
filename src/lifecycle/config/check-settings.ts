import { InvalidInputError } from '../../core/errors.ts';
import { formOf } from '../../core/options/form.ts';

/**
 * Rejects unknown settings, because a misspelt one would leave a server less protected than its operator
 * thinks.
 */
export function checkKeys(where: string, value: unknown, known: readonly string[]): void {
  if (formOf(value) !== undefined) throw new InvalidInputError(where, 'must be an object');
  const unknown = Object.keys(value as object).find(
    key => !known.includes(key) && Reflect.get(value as object, key) !== undefined,
  );
  if (unknown !== undefined) {
    throw new InvalidInputError(where, `has no setting ${JSON.stringify(unknown)}; use ${known.join(', ')}`);
  }
}

/** Returns `value` if it is one line of text. */
export function checkLine(where: string, value: unknown): string {
  if (typeof value !== 'string' || value === '')
    throw new InvalidInputError(where, 'must be a non-empty string');
  if (/[\p{Cc}\p{Cs}]/u.test(value))
    throw new InvalidInputError(where, 'contains a control character; does it include a trailing newline?');
  return value;
}

export function optionalLine(where: string, value: unknown): string | undefined {
  return value === undefined ? undefined : checkLine(where, value);
}

export function checkChoice<const Choice>(where: string, value: unknown, choices: readonly Choice[]): Choice {
  if (choices.includes(value as Choice)) return value as Choice;
  throw new InvalidInputError(where, `must be one of ${choices.map(one => JSON.stringify(one)).join(', ')}`);
}

export interface Endpoint {
  /** The host name or IP address. An IPv6 address includes its brackets. */
  readonly host: string;
  readonly port: number;
  readonly url: string;
}

/**
 * Parses `https://host:port`. Anything else is rejected, because servers evaluate braces in an address as a
 * template.
 */
export function checkEndpoint(where: string, value: unknown): Endpoint {
  const text = checkLine(where, value);
  const [, host, digits = '443'] = /^https:\/\/([\w.-]+|\[[\da-f:.]+\])(?::(\d+))?\/?$/i.exec(text) ?? [];
  const port = Number(digits);
  if (host === undefined || port < 1 || port > 65_535)
    throw new InvalidInputError(where, 'must be an https address such as "https://vault-1.example:8200"');
  if (host === '0.0.0.0' || host === '[::]')
    throw new InvalidInputError(where, 'must be an address that other machines can connect to');
  return { host, port, url: `https://${host.toLowerCase()}:${port}` };
}

/** Returns `value` if it is a host and a port to listen on. */
export function checkListenAddress(where: string, value: unknown): string {
  const text = checkLine(where, value);
  const port = Number(/^(?:[\w.-]+|\[[\da-f:.]+\]):(\d+)$/i.exec(text)?.[1]);
  if (port >= 1 && port <= 65_535) return text;
  throw new InvalidInputError(where, 'must be a host and a port such as "10.0.0.1:8200"');
}
