import { goQuote } from '../../wire/go-quote.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

interface Bounds {
  readonly min: number;
  readonly max: number;
  readonly names?: string;
}

const bounds: readonly Bounds[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: 'jan feb mar apr may jun jul aug sep oct nov dec' },
  { min: 0, max: 6, names: 'sun mon tue wed thu fri sat' },
];

interface Range {
  readonly first: number;
  readonly last: number;
  readonly step: number;
  readonly isWildcard: boolean;
}

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
/** No two leap days are further apart. */
const searchMs = 8 * 366 * dayMs;

/** The first time of a cron expression after `ms`, in UTC. Throws a `SyntaxError` with Vault's reason. */
export function nextCronMs(expression: string, ms: number): number {
  return search(expression, ms + minuteMs, 'forward');
}

/** The last time of a cron expression that is not after `ms`. */
export function lastCronMs(expression: string, ms: number): number {
  return search(expression, ms, 'backward');
}

function search(expression: string, fromMs: number, direction: 'forward' | 'backward'): number {
  const [minutes = [], hours = [], days = [], months = [], weekdays = []] = parse(expression);
  // If both fields for the day are restricted, cron takes the days of either.
  const needsBoth = [...days, ...weekdays].some(range => range.isWildcard);
  for (let ms = fromMs - (fromMs % minuteMs); Math.abs(ms - fromMs) < searchMs;) {
    const date = new Date(ms);
    const [byDay, byWeekday] = [has(days, date.getUTCDate()), has(weekdays, date.getUTCDay())];
    const isDay =
      has(months, date.getUTCMonth() + 1) && (needsBoth ? byDay && byWeekday : byDay || byWeekday);
    const isHour = isDay && has(hours, date.getUTCHours());
    if (isHour && has(minutes, date.getUTCMinutes())) return ms;
    const skipMs = isHour ? minuteMs : isDay ? hourMs : dayMs;
    ms += (direction === 'forward' ? skipMs : -minuteMs) - (ms % skipMs);
  }
  throw new UnsupportedByFake('a rotation_schedule that matches no date');
}

function has(ranges: readonly Range[], value: number): boolean {
  return ranges.some(
    ({ first, last, step }) => value >= first && value <= last && (value - first) % step === 0,
  );
}

function parse(expression: string): readonly (readonly Range[])[] {
  if (/^(?:CRON_)?TZ=/.test(expression)) throw new UnsupportedByFake('a time zone in rotation_schedule');
  if (expression === '') throw new SyntaxError('empty spec string');
  if (expression.startsWith('@')) throw new SyntaxError(`parser does not accept descriptors: ${expression}`);
  const fields = expression.match(/\S+/g) ?? [];
  if (fields.length !== bounds.length)
    throw new SyntaxError(`expected exactly 5 fields, found ${fields.length}: [${fields.join(' ')}]`);
  return bounds.map((each, at) => fields[at]?.match(/[^,]+/g)?.map(text => parseRange(text, each)) ?? []);
}

function parseRange(text: string, field: Bounds): Range {
  const { min, max } = field;
  const [span = '', every, extraStep] = text.split('/');
  const [from = '', to, extraEnd] = span.split('-');
  const isAll = from === '*' || from === '?';
  const first = isAll ? min : parseValue(from, field);
  const last = to !== undefined ? parseValue(to, field) : isAll || every !== undefined ? max : first;
  const step = parseValue(every ?? '1');
  const problem = [
    extraEnd !== undefined && 'too many hyphens',
    extraStep !== undefined && 'too many slashes',
    first < min && `beginning of range (${first}) below minimum (${min})`,
    last > max && `end of range (${last}) above maximum (${max})`,
    first > last && `beginning of range (${first}) beyond end of range (${last})`,
    step === 0 && 'step of range should be a positive number',
  ].find(Boolean);
  if (problem) throw new SyntaxError(`${problem}: ${text}`);
  return { first, last, step, isWildcard: isAll && step === 1 };
}

function parseValue(text: string, { min = 0, names }: Partial<Bounds> = {}): number {
  if (/^\d+$/.test(text)) return Number(text);
  const at = names?.split(' ').indexOf(text.toLowerCase()) ?? -1;
  if (at >= 0) return min + at;
  throw new SyntaxError(
    `failed to parse int from ${text}: strconv.Atoi: parsing ${goQuote(text)}: invalid syntax`,
  );
}
