import { readFileSync } from 'node:fs';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { type Difference, noHeader } from './compare.ts';

/** A divergence that is known: where it shows, and why it stands. */
export interface KnownDivergence {
  readonly id: string;
  readonly reason: string;
  /** `<file> <step>`, or `<file> *`; a trailing `*` in the file name covers what begins so. */
  readonly steps: readonly string[];
  /** Default all. */
  readonly flavors?: readonly FakeFlavor[];
  /**
   * The leaves of the answer it covers, as a difference names them; a trailing `*` covers what begins so. Default all.
   * Whatever stands here, an entry covers what a leaf says and never whether it is there: a status, a key, a header
   * that is missing, an order.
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

/** Both sides have the leaf, and it says something else. */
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
