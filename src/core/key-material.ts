import { InvalidInputError } from './errors.ts';

/** The words that only credentials look like. UUIDs and checksums are also used as names. */
const credential =
  /^(?:hv[sbr]\.(?=.*[A-Z])[\w-]{24}|[sbr]\.[A-Za-z\d]{24}|b\.AAAAA|eyJ[\w-]+\.eyJ|AGE-SECRET-KEY-|-----BEGIN)/;

/** The capitals tell a share in base64 from a path of the same length. */
export function isKeyShare(word: string, minCapitals = 5): boolean {
  if (/^[\da-f]{66}$/i.test(word)) return true;
  return /^[a-z\d+/]{43}[a-z\d+/=]$/i.test(word) && word.replace(/[^A-Z]/g, '').length >= minCapitals;
}

/** Returns whether a text contains a key share, a token, a JWT, PEM or an age identity. */
function hasKeyMaterial(text: string): boolean {
  const words = String(text).split(/[\s"'`(),:]|=(?=[\w+/-])/);
  // Rejecting a name needs more evidence than hiding it.
  return words.some(word => credential.test(word) || isKeyShare(word, 9));
}

/** Rejects a key in place of a name that would be printed, stored or sent in the clear. */
export function rejectKeyMaterial(where: string, text: string, advice: string): void {
  if (hasKeyMaterial(text)) throw new InvalidInputError(where, `looks like a key or a credential; ${advice}`);
}

/** Returns a name for an error message, unless it may be a key or a secret ID, as when arguments are swapped. */
export function shownName(name: string): string {
  const ambiguous =
    /\n|\b(?:hv)?s\.[\w-]{24}|^[\da-f-]{36}$|(?:^|[\s"'=])(?:[\da-f]{64,66}|[\d+/A-Za-z]{43}[\d+/=A-Za-z])(?:[\s,"']|$)/;
  return ambiguous.test(name) || hasKeyMaterial(name) ? '(name not shown, it may contain keys)' : name;
}
