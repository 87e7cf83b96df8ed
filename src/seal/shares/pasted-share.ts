import { parseShare } from '../../shamir/share-text.ts';

/** Removes the colours that the command line tools print to a terminal. */
export function withoutColours(text: string): string {
  return text.replaceAll(/\x1b\[[\d;]*m/g, '');
}

/** Reads a share as people paste it: alone, in quotes, or as a line that `operator init` or `operator rekey` prints. */
export function parsePastedShare(text: string): Uint8Array {
  return parseShare(
    withoutColours(text)
      .trim()
      .replace(/^(?:(?:unseal|recovery)\s+)?key(?:\s+\d+)?:\s*/i, '')
      .replace(/^["'`“‘](.*)["'`”’],?$/s, '$1'),
  );
}
