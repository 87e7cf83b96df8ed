import { InvalidInputError } from './errors.ts';

const unitMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3, // U+00B5, and U+03BC below: Go accepts both
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

const part = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h|d)/g;
const goDuration = /^(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h|d))+$/;

/** A duration in Vault's format: a number of seconds, or a string such as `768h`, `1h30m`, `2.5s` or `90`. */
export type Duration = number | string;

/**
 * Converts a duration to milliseconds. Accepts Vault's three formats: a number of seconds, a string of
 * digits, and a Go duration. Throws `INVALID_INPUT` for anything else.
 */
export function durationMs(value: Duration, where = 'duration'): number {
  if (typeof value === 'number' && Number.isFinite(value)) return value * 1000;
  if (typeof value === 'string') {
    if (/^-?\d+$/.test(value)) return Number(value) * 1000;
    const sign = value.startsWith('-') ? -1 : 1;
    const body = value.replace(/^[+-]/, '');
    if (goDuration.test(body)) {
      let ms = 0;
      for (const [, amount, unit] of body.matchAll(part)) ms += Number(amount) * (unitMs[unit ?? ''] ?? 0);
      // Rounding to nanoseconds removes floating-point error, which would make 4.35 hours 15659.999 seconds.
      return (sign * Math.round(ms * 1e6)) / 1e6;
    }
  }
  throw new InvalidInputError(where, 'must be a number of seconds or a string such as "1h30m"');
}
