import type { ClusterKeys } from '../key-store.ts';
import type { KeyLines } from './key-lines.ts';
import {
  asBase64,
  isOtherShare,
  isPlaceholderShare,
  isPlaceholderToken,
  isShare,
  isToken,
  isUuid,
  joinPieces,
  joinToken,
  looksRandom,
  startsAsToken,
  statedLength,
  wordsOf,
} from './key-text.ts';
import { withoutNotes } from './without-notes.ts';

const labels = /(?:(unseal|recovery)\s*key\s*#?(\d{1,3})(?!\d)|initial\s+root\s+token)/gi;
const tokenLabel = 'Initial Root Token';

/** A label, and what follows it up to the next label or the end of its line. */
interface Entry {
  readonly label: string;
  readonly index: number;
  readonly rest: string;
  /** Whether the label is spelled exactly as the CLI prints it. Any other spelling may be part of a note. */
  readonly isExact: boolean;
}

/** Reads the text that `operator init` prints. Returns `undefined` for any other text. */
export function readText(file: KeyLines): ClusterKeys | undefined {
  const found = new Map<string, string>();
  const entries = entriesOf(file);
  const read = (entry: Entry): string | undefined =>
    entry.label === tokenLabel ? readToken(file, entry) : readShare(file, entry);
  const printed = new Set(entries.filter(entry => entry.isExact && read(entry)).map(({ label }) => label));
  for (const entry of entries) {
    const { label, index } = entry;
    // If a key appears with its exact label, any other mention of that label is a note.
    const value = entry.isExact || !printed.has(label) ? read(entry) : undefined;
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
      return { label, index, rest, isExact: at === 0 && line.trim().startsWith(`${label}:`) };
    });
  });
}

function isStartOfLabel(text: string): boolean {
  const start = text.replace(/ \d+$/, '');
  return ['Unseal Key', 'Recovery Key', tokenLabel].some(label => label.startsWith(start));
}

/** The words of the value, which follows the colon. */
function valueWords({ rest }: Entry): string[] {
  return wordsOf(withoutNotes(rest).replace(/^[^:]*:/, ''));
}

/**
 * Returns the pieces of a share, which may be typed in groups or wrapped. A note after a truncated share is
 * left out, because its words could pad the share to a valid length.
 */
function piecesOf(file: KeyLines, entry: Entry): Iterable<string> {
  const [first = '', ...more] = valueWords(entry);
  const isGrouped = more.length > 2 && more.slice(0, -1).every(word => word.length === first.length);
  const hasNote = !isGrouped && more.some(word => /^[A-Z]?[a-z]+$/.test(word));
  return hasNote ? [first] : file.wrappedAfter(entry.index, [first, ...more]);
}

/**
 * The text format never has hex, so 64 digits are more likely a truncated share than the key of a
 * single-share cluster.
 */
function isTextShare(text: string): boolean {
  if (text.length === 64) return false;
  // A PGP message states its own length, so it needs no padding.
  return isShare(text) || (text.length > 44 && (isShare(`${text}=`) || isShare(`${text}==`)));
}

function readShare(file: KeyLines, entry: Entry): string | undefined {
  const words = valueWords(entry);
  const [first = '', ...more] = words;
  const share =
    [...words, ...wordsOf(entry.rest)].find(isTextShare) ?? joinPieces(piecesOf(file, entry), isTextShare);
  if (share !== undefined) return asBase64(share);
  const isAlone = (): boolean => more.length === 0 && ![...file.wrappedAfter(entry.index)].some(looksRandom);
  if ((isOtherShare(first) || (entry.isExact && isPlaceholderShare(first))) && isAlone()) return first;
  // Without its padding, the key of a single-share cluster looks like a share that lost a character. Only the
  // line with the number of shares tells them apart.
  if (file.hasOneShare && isShare(`${first}=`) && isAlone()) return first;
  if (!entry.isExact && !looksRandom(first)) return undefined;
  throw file.error(
    entry.index,
    `"${entry.label}" is not followed by a complete key share. Restore it from another copy, or put "#" before it to read the others`,
  );
}

/** Returns `undefined` if the token was removed, or replaced with a note. */
function readToken(file: KeyLines, entry: Entry): string | undefined {
  const text = withoutNotes(entry.rest);
  const [first = '', ...more] = valueWords(entry);
  // A few words before the colon may name the cluster or a holder. More are a sentence, and a UUID may name anything.
  const between = wordsOf(/^[^:]*(?=:)/.exec(text)?.[0] ?? '').length;
  if (between > (isUuid(first) ? 0 : 2)) return undefined;
  const [below = ''] = more.length > 0 ? [] : file.wrappedAfter(entry.index);
  const token =
    joinToken(more.length > 0 ? [first] : file.wrappedAfter(entry.index, [first])) ??
    wordsOf(entry.isExact ? entry.rest : '').find(word => isToken(word) && !isUuid(word));
  if (token !== undefined) {
    // A long token that does not state its length may continue on the next line, or after a damaged
    // character.
    const mayContinue = token.startsWith('hvs.CAES') && statedLength(token) === undefined;
    const after = text.slice(text.indexOf(first) + first.length);
    if (!mayContinue || (token === first && !/^\S+\w/.test(after) && !looksRandom(below))) return token;
  } else if (entry.isExact) {
    // Old servers, and those in development mode, have tokens of any form.
    const value = /^:\s*["'`“]?(\S+?)["'`”]?\s*$/.exec(text)?.[1];
    if (value !== undefined && (!startsAsToken(value) || isPlaceholderToken(value))) return value;
    const isPart = (word: string): boolean => looksRandom(word) || /^(?:hv)?s\./.test(word);
    if (value === undefined && ![first, ...more].some(isPart)) return undefined;
  } else if (!looksRandom(first) && !/^(?:hv)?s\./.test(first)) return undefined;
  throw file.error(
    entry.index,
    `"${entry.label}" is not followed by a complete token. Restore it from another copy, or put "#" before it to read the shares alone`,
  );
}
