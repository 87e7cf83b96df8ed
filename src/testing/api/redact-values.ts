import { revealAll } from '../../core/json.ts';
import { goQuote } from '../wire/go-quote.ts';

const quoted = /"((?:[^"\\]|\\.)*)"/g;

/**
 * Hides the values of a request in the server's error for it. A server repeats a value, an item of a comma-separated
 * list, or a fragment in quotes, and may escape it or change its case.
 */
export function redactValues(message: string, values: unknown): string {
  const spellings = textsOf(revealAll([values]))
    .flatMap(text => [text, ...text.split(',')])
    .flatMap(text => [text.trim(), goQuote(text).slice(1, -1)])
    .map(text => text.toLowerCase());
  const isFragment = (text: string): boolean => spellings.some(one => one.includes(text.toLowerCase()));
  return spellings
    .filter(one => one !== '' && message.toLowerCase().includes(one))
    .sort((a, b) => b.length - a.length)
    .reduce((text, one) => text.replace(asWholeWords(one), '[redacted]'), message)
    .replace(quoted, (all, text: string) => (text !== '' && isFragment(text) ? '"[redacted]"' : all));
}

function textsOf(value: unknown): string[] {
  if (['string', 'number', 'bigint'].includes(typeof value)) return [String(value)];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
}

function asWholeWords(text: string): RegExp {
  return new RegExp(`(?<!\\w)${text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}(?!\\w)`, 'gi');
}
