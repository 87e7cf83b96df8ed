import { existsSync } from 'node:fs';

const token =
  /\b(?:hv[sbr]\.[\w-]{24}|[sr]\.[A-Za-z\d]{24}\b|b\.AAAAA|eyJ[\w-]+\.eyJ)|AGE-SECRET-KEY-|-----BEGIN/;
/** The capitals tell a share in base64 from a path of the same length. */
const keyShare = /^(?:[\dA-Fa-f]{66}|(?=(?:[^A-Z]*[A-Z]){9})[A-Za-z\d+/]{43}[A-Za-z\d+/=])$/;
/** A secret ID or a key can look like this, but so can the name of a secret or a container. */
const ambiguous = /^(?:[\da-f-]{36}|[\da-f]{64}|(?=.*[A-Z])[A-Za-z\d+/]{43}[A-Za-z\d+/=])$/;

/** Reports and errors quote the arguments, so no command runs with a credential among them. */
export function rejectCredentials(args: readonly string[]): void {
  const at = args.findIndex(arg => wordsOf(arg).some(word => token.test(word) || keyShare.test(word)));
  if (at < 0) return;
  throw new Error(
    `argument ${at + 1} looks like a credential; enter key shares at the prompt, and pass tokens in the environment`,
  );
}

/** Removes the arguments that may be credentials from a text. */
export function hideCredentials(text: string, args: readonly string[]): string {
  const hidden = args.flatMap(wordsOf).filter(word => ambiguous.test(word));
  return hidden.reduce((rest, word) => rest.replaceAll(word, '[not shown]'), text);
}

/** The name of an existing file is not a credential. */
function wordsOf(arg: string): string[] {
  return arg.split(/^--(?!-)|[\s"',:;]|=(?=[\w+/"'-])/).filter(word => !existsSync(word));
}
