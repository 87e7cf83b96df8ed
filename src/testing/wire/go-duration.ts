import { goQuote } from './go-quote.ts';

const unitSeconds: Readonly<Record<string, number>> = {
  ns: 1e-9,
  us: 1e-6,
  µs: 1e-6,
  μs: 1e-6,
  ms: 1e-3,
  s: 1,
  m: 60,
  h: 3600,
};

/** A duration that the server rejects, with the server's message, such as `time: invalid duration "zz"`. */
export class DurationError extends Error {
  override readonly name = 'DurationError';
}

function goDurationSeconds(text: string): number {
  const invalid = (): DurationError => new DurationError(`time: invalid duration ${timeQuote(text)}`);
  let rest = text;
  const negative = rest.startsWith('-');
  if (/^[-+]/.test(rest)) rest = rest.slice(1);
  if (rest === '0') return 0;
  if (rest === '') throw invalid();
  let seconds = 0;
  while (rest !== '') {
    const amount = /^\d*(?:\.\d*)?/.exec(rest)?.[0] ?? '';
    if (!/\d/.test(amount) || Number.parseInt(amount, 10) >= 2 ** 63) throw invalid();
    rest = rest.slice(amount.length);
    const unit = /^[^.\d]*/.exec(rest)?.[0] ?? '';
    if (unit === '') throw new DurationError(`time: missing unit in duration ${timeQuote(text)}`);
    const factor = unitSeconds[unit];
    if (factor === undefined) {
      throw new DurationError(`time: unknown unit ${timeQuote(unit)} in duration ${timeQuote(text)}`);
    }
    seconds += Number(amount) * factor;
    rest = rest.slice(unit.length);
  }
  if (seconds >= 2 ** 63 * 1e-9) throw invalid();
  return negative ? -seconds : seconds;
}

/** Quotes like Go's `time` package: special characters byte by byte. */
function timeQuote(text: string): string {
  if (/^[ !#-[\]-~\x7f]*$/.test(text)) return `"${text}"`;
  let quoted = '';
  for (const byte of Buffer.from(text)) {
    if (byte === 0x22 || byte === 0x5c) quoted += `\\${String.fromCharCode(byte)}`;
    else if (byte < 0x20 || byte >= 0x80) quoted += `\\x${byte.toString(16).padStart(2, '0')}`;
    else quoted += String.fromCharCode(byte);
  }
  return `"${quoted}"`;
}

/**
 * The seconds of a duration field: digits, Go's form, or days with `d`. An empty string is 0. Throws
 * {@link DurationError} with the server's message.
 */
export function fieldSeconds(text: string): number {
  if (text === '') return 0;
  if (/^[-+]?\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
  if (!text.endsWith('d')) return goDurationSeconds(text);
  const days = text.slice(0, -1);
  if (/^[-+]?\d+$/.test(days)) return Number(days) * 86_400;
  throw new DurationError(`strconv.ParseInt: parsing ${goQuote(days)}: invalid syntax`);
}

/** The same for a configuration or policy, where surrounding blanks are ignored. */
export function parseServerDuration(text: string): number {
  return fieldSeconds(text.trim());
}
