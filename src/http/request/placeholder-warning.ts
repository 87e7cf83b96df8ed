import { placeholder } from '../../core/secret.ts';
import { warnOnce } from '../../core/warn-once.ts';

/** A password in a URL is often percent-encoded. */
export const placeholderPattern: RegExp = /\[secret\]|%5Bsecret%5D/;

export const placeholderProblem: string =
  'has the text "[secret]", which is how a Secret prints; pass the Secret itself, or the result of its reveal()';

/** Warns if a credential for a gateway, a proxy or a cloud provider is a `Secret` that was converted to a string. */
export function warnIfPlaceholder(where: string, credential: unknown): void {
  if (typeof credential === 'string' && placeholderPattern.test(credential))
    warnOnce(`${where} ${placeholder}`, `${where} ${placeholderProblem}`, 'CREDENTIALS');
}
