import { goQuote } from './go-quote.ts';

/** The parts of Go's layout for RFC 3339, each with the text that it accepts. */
const layout: readonly (readonly [part: string, pattern: RegExp])[] = [
  ['2006', /^\d{4}/],
  ['-', /^-/],
  ['01', /^\d\d/],
  ['-', /^-/],
  ['02', /^\d\d/],
  ['T', /^T/],
  ['15', /^\d\d/],
  [':', /^:/],
  ['04', /^\d\d/],
  [':', /^:/],
  ['05', /^\d\d(\.\d+)?/],
  ['Z07:00', /^(Z|[+-]\d\d:\d\d)/],
];

/** Returns Go's error for a text that is not an RFC 3339 time. `Date.parse` accepts many more forms. */
export function timeProblem(text: string): string | undefined {
  const start = `parsing time ${goQuote(text)}`;
  let rest = text;
  for (const [part, pattern] of layout) {
    if (!pattern.test(rest))
      return `${start} as "2006-01-02T15:04:05Z07:00": cannot parse ${goQuote(rest)} as "${part}"`;
    rest = rest.replace(pattern, '');
  }
  if (rest !== '') return `${start}: extra text: ${goQuote(rest)}`;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = text.split(/\D/).map(Number);
  const fits = {
    month: month >= 1 && month <= 12,
    hour: hour < 24,
    minute: minute < 60,
    second: second < 60,
    day: new Date(Date.UTC(year, month - 1, day)).getUTCDate() === day,
  };
  const wrong = Object.entries(fits).find(([, isInRange]) => !isInRange);
  return wrong && `${start}: ${wrong[0]} out of range`;
}
