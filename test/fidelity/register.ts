import { readFileSync } from 'node:fs';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { type Difference, noHeader } from './compare.ts';

/** A known divergence: where it occurs, and why it remains. */
export interface KnownDivergence {
  readonly id: string;
  readonly reason: string;
  /** `<file> <step>`, or `<file> *`. A trailing `*` in the file name matches a prefix. */
  readonly steps: readonly string[];
  /** Default all. */
  readonly flavors?: readonly FakeFlavor[];
  /**
   * The response paths that it covers, as a difference names them. A trailing `*` matches a prefix. Default: all. An
   * entry only covers differing values, never a status, a missing key, a missing header or an order.
   */
  readonly paths?: readonly string[];
}

export function readRegister(): readonly KnownDivergence[] {
  const { divergences } = JSON.parse(readFileSync(new URL('./register.json', import.meta.url), 'utf8')) as {
    divergences: readonly KnownDivergence[];
  };
  return divergences;
}

/** The entry that covers a difference. */
export function knownDivergence(
  register: readonly KnownDivergence[],
  file: string,
  step: number,
  flavor: FakeFlavor,
  difference: Difference,
): KnownDivergence | undefined {
  if (!isOfOneLeaf(difference)) return undefined;
  return register.find(
    ({ steps, flavors, paths }) =>
      (flavors === undefined || flavors.includes(flavor)) &&
      (paths === undefined || paths.some(path => begins(path, difference.path))) &&
      steps.some(pattern => covers(pattern, file, step)),
  );
}

/** Whether both sides have the leaf, with different values. */
function isOfOneLeaf({ kind, fake, real }: Difference): boolean {
  if (kind === 'header') return fake !== noHeader && real !== noHeader;
  return kind === 'value' || kind === 'error' || kind === 'text';
}

function begins(pattern: string, path: string): boolean {
  return pattern.endsWith('*') ? path.startsWith(pattern.slice(0, -1)) : pattern === path;
}

function covers(pattern: string, file: string, step: number): boolean {
  const [name = '', number = '*'] = pattern.split(' ');
  const fits = name.endsWith('*') ? file.startsWith(name.slice(0, -1)) : file === name;
  return fits && (number === '*' || number === String(step));
}
