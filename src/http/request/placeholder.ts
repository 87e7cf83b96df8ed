import { InvalidInputError } from '../../core/errors.ts';
import { placeholder } from '../../core/secret.ts';
import { warnOnce } from '../../core/warn-once.ts';

/** A password in a URL is often percent-encoded. */
const placeholderPattern: RegExp = /\[secret\]|%5Bsecret%5D/;

const placeholderProblem =
  'has the text "[secret]", which is how a Secret prints; pass the Secret itself, or the result of its reveal()';

/** Warns if a credential for the server, a gateway, a proxy or a cloud provider is a `Secret` that was converted to a string. */
export function warnIfPlaceholder(where: string, credential: unknown): void {
  if (typeof credential === 'string' && placeholderPattern.test(credential))
    warnOnce(`${where} ${placeholder}`, `${where} ${placeholderProblem}`, 'CREDENTIALS');
}

/** A whole value, which no colon follows as it does a key, or the password of a URL. Any longer text is the user's own. */
const placeholderInJson = /[:[,]"\[secret\]"(?!:)|:(?:\[secret\]|%5Bsecret%5D)@/;

/** Rejects a body with a `Secret` that was converted to a string, which would become a password or replace one. */
export function rejectPlaceholderIn(json: string): void {
  if (placeholderInJson.test(json)) throw new InvalidInputError('body', placeholderProblem);
}

/** The same for a value that is encoded before it is sent. */
export function rejectPlaceholder(where: string, value: unknown): void {
  if (value === placeholder) throw new InvalidInputError(where, placeholderProblem);
}
