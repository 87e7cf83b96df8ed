import type { Finding } from '@org/vault-lifecycle/lifecycle';
import type { Command, Outcome } from './command.ts';

/** Prints the outcome of every command, so that none can leave out the library's next steps. */
export function printReport({ data, lines, nextSteps }: Outcome, asJson: boolean, command?: Command): void {
  if (lines === undefined) return;
  const steps: readonly string[] = nextSteps ?? Object(data).nextSteps ?? [];
  const advice = steps.map(step => `  ${plain(command?.withFlags?.(step) ?? step)}`);
  const footer = advice.length > 0 ? ['', 'Next steps:', ...advice] : [];
  console.log(asJson ? JSON.stringify(data, undefined, 2) : [...lines, ...footer].join('\n'));
  if (asJson && nextSteps?.length) console.error(footer.join('\n'));
}

export function describe({ id, severity, title, evidence, docs, fix = '' }: Finding): string[] {
  return [
    '',
    `${paint(severity)} ${id}  Expected: ${title}`,
    ...evidence.map(line => `  - ${line}`),
    ...fix.split('\n').map(line => `    ${line}`),
    `    # ${docs}`,
  ];
}

export function table(head: readonly string[], body: readonly (readonly unknown[])[]): string[] {
  const rows = [head, ...body].map(row => row.map(cell => plain(cell ?? '-')));
  const widths = head.map((_, column) =>
    rows.reduce((most, row) => Math.max(most, row[column]?.length ?? 0), 0),
  );
  const pad = (cell: string, column: number) => paint(cell) + ' '.repeat((widths[column] ?? 0) - cell.length);
  return rows.map(row => row.map(pad).join('  ').trimEnd());
}

export function paint(word: string): string {
  const { NO_COLOR, FORCE_COLOR = '0', TERM } = process.env;
  if (NO_COLOR || !(FORCE_COLOR !== '0' || (process.stdout.isTTY && TERM !== 'dumb'))) return word;
  const redGreenYellow = [
    /^(critical|high|sealed|unreachable|unclear|unhealthy)$/,
    /^(fine|active|standby|unsealed|healthy)$/,
    /^(warning|medium|unknown|uninitialized|removed)$/,
  ];
  const colour = redGreenYellow.findIndex(words => words.test(word));
  return colour < 0 ? word : `\x1b[${31 + colour}m${word}\x1b[0m`;
}

/** Replaces control characters, so that a response cannot inject terminal escape sequences. */
export function plain(text: unknown): string {
  return String(text).replace(/[\p{Cc}\p{Cf}]/gu, ' ');
}
