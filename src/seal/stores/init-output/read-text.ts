import type { ClusterKeys } from '../key-store.ts';
import type { KeyLines } from './key-lines.ts';
import {
  asBase64,
  isOtherShare,
  isShare,
  isToken,
  joinPieces,
  looksRandom,
  startsAsToken,
  wordsOf,
} from './key-text.ts';

const labels = /(?:(unseal|recovery)\s*key\s*#?(\d{1,3})(?!\d)|initial\s+root\s+token)/gi;
const tokenLabel = 'Initial Root Token';

/** A label, and what follows it up to the next label or the end of its line. */
interface Entry {
  readonly label: string;
  readonly index: number;
  readonly rest: string;
  /** Whether a value must follow. A label that is not written as printed may be part of a sentence. */
  readonly needsValue: boolean;
}

/** Reads the text that `operator init` prints. Returns `undefined` for any other text. */
export function readText(file: KeyLines): ClusterKeys | undefined {
  const found = new Map<string, string>();
  for (const entry of entriesOf(file)) {
    const { label, index } = entry;
    const value = label === tokenLabel ? readToken(file, entry) : readShare(file, entry);
    if (value === undefined) continue;
    if ((found.get(label) ?? value) !== value)
      throw file.error(index, `has "${label}" twice; put the keys of each cluster in their own file`);
    found.set(label, value);
  }
  if (found.size === 0) return undefined;
  const last = file.lines.at(-1)?.trim() ?? '';
  if (last !== '' && !found.has(tokenLabel) && isStartOfLabel(last))
    throw file.error(file.lines.length - 1, 'is cut off: its end is missing. Look for another copy');
  const valuesOf = (kind: string): string[] =>
    [...found].filter(([label]) => label.startsWith(kind)).map(([, value]) => value);
  const recovery = valuesOf('Recovery');
  const token = found.get(tokenLabel);
  return {
    keys_base64: valuesOf('Unseal'),
    ...(recovery.length > 0 && { recovery_keys_base64: recovery }),
    ...(token !== undefined && { root_token: token }),
  };
}

function entriesOf({ lines }: KeyLines): Entry[] {
  return lines.flatMap((line, index) => {
    const matches = [...line.matchAll(labels)];
    return matches.map(({ 0: written, 1: kind, 2: number, index: start }, at) => {
      const label =
        kind === undefined ? tokenLabel : `${/^u/i.test(kind) ? 'Unseal' : 'Recovery'} Key ${Number(number)}`;
      const rest = line.slice(start + written.length, matches[at + 1]?.index);
      return { label, index, rest, needsValue: at === 0 && line.trim().startsWith(`${label}:`) };
    });
  });
}

function isStartOfLabel(text: string): boolean {
  const start = text.replace(/ \d+$/, '');
  return ['Unseal Key', 'Recovery Key', tokenLabel].some(label => label.startsWith(start));
}

/** The words of the value: what follows the colon, without notes in brackets or after "#". */
function valueWords({ rest }: Entry): string[] {
  return wordsOf(rest.replaceAll(/\(.*?\)|\[.*?\]|<.*?>|\s#.*/g, ' ').replace(/^[^:]*:/, ''));
}

/** A share may be typed in groups. A note after a share that is too short is left out, because it could fill the gap. */
function piecesOf(file: KeyLines, entry: Entry): string[] {
  const [first = '', ...more] = valueWords(entry);
  const isGrouped = more.length > 2 && more.slice(0, -1).every(word => word.length === first.length);
  const hasNote = !isGrouped && more.some(word => /^[A-Z]?[a-z]+$/.test(word));
  return hasNote ? [first] : [first, ...more, ...file.wrappedAfter(entry.index)];
}

/** The text form never has hex, so 64 digits are more likely a share that lost its end than a single key. */
function isTextShare(text: string): boolean {
  if (text.length === 64) return false;
  // A PGP message states its own length, so it needs no padding.
  return isShare(text) || (text.length > 44 && (isShare(`${text}=`) || isShare(`${text}==`)));
}

function readShare(file: KeyLines, entry: Entry): string | undefined {
  const words = wordsOf(entry.rest);
  const share = words.find(isTextShare) ?? joinPieces(piecesOf(file, entry), isTextShare);
  if (share !== undefined) return asBase64(share);
  const [only = '', ...more] = valueWords(entry);
  const isAlone = more.length === 0 && !file.wrappedAfter(entry.index).some(looksRandom);
  if (isAlone && isOtherShare(only)) return only;
  if (!entry.needsValue && !words.some(looksRandom)) return undefined;
  throw file.error(
    entry.index,
    `"${entry.label}" is not followed by a complete key share. Restore it from another copy, or put "#" before it to read the others`,
  );
}

/** Returns `undefined` if the token was removed, or replaced with a note. */
function readToken(file: KeyLines, entry: Entry): string | undefined {
  const words = wordsOf(entry.rest);
  const [first, ...more] = valueWords(entry);
  const pieces = more.length > 0 ? [] : [first ?? '', ...file.wrappedAfter(entry.index)];
  const token = words.find(isToken) ?? joinPieces(pieces, isToken);
  if (token !== undefined) return token;
  const isDamaged = words.some(word => word.length > 3 && startsAsToken(word));
  if (!isDamaged && !(entry.needsValue && first !== undefined && startsAsToken(first))) {
    // Old servers, and those in development mode, have tokens of any form.
    if (entry.needsValue && more.length === 0) return first;
    if (!words.some(looksRandom)) return undefined;
  }
  throw file.error(
    entry.index,
    `"${entry.label}" is not followed by a complete token. Restore it from another copy, or put "#" before it to read the shares alone`,
  );
}
