import type { Finding } from '@org/vault-lifecycle/lifecycle';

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

/** What a server says must not steer the terminal. */
export function plain(text: unknown): string {
  return String(text).replace(/[\p{Cc}\p{Cf}]/gu, ' ');
}
