import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import type { VaultClient } from '@org/vault-lifecycle';

export const exit = { fine: 0, warning: 1, critical: 2, unknown: 3, interrupted: 130 } as const;
export const tokenHint =
  'Set BAO_TOKEN or VAULT_TOKEN to a token that may do this, or unset them and log in.';

export interface Command {
  /** Its lines of `--help`. */
  readonly usage: string;
  /** How many files or folders follow its name. Default: none. */
  readonly paths?: 1 | 2 | '1 or 2' | 'some';
  /** Its own flags, without dashes. */
  readonly flags?: Readonly<Record<string, 'string' | 'boolean'>>;
  /** The library's advice names its options and functions. This puts the command's flags in their place. */
  withFlags?(advice: string): string;
  run(context: Context): Promise<Outcome>;
}

export interface Context {
  readonly paths: readonly string[];
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** Returns a client with the user's token. With `anonymous`, it has none, and no token helper runs. */
  connect(options?: { readonly anonymous: boolean }): Promise<VaultClient>;
  has(flag: string): boolean;
  /** The last value of a flag. */
  value(flag: string): string | undefined;
  values(flag: string): readonly string[];
}

/** What `printReport` prints. A command that prints as it goes returns only the code. */
export interface Outcome {
  readonly code: number;
  /** The library's report, for `--json`. Its `nextSteps` are always printed. */
  readonly data?: object;
  readonly lines?: readonly string[];
  /** Only if `data` has no place for them. */
  readonly nextSteps?: readonly string[];
}

export function positiveInteger(flag: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${flag} must be a whole number above 0`);
  return Number(text);
}

export function textOf(bytes: Uint8Array, path: string): string {
  // UTF-16 without a byte order mark can be valid UTF-8, but has NULs.
  if (!isUtf8(bytes) || bytes.includes(0)) throw new Error(`${path} is not UTF-8; save it as UTF-8`);
  return new TextDecoder().decode(bytes);
}

export function readJson(path: string): object {
  const text = textOf(readFileSync(path), path);
  try {
    return JSON.parse(text);
  } catch {
    throw new Error(`${path} is not JSON`); // the parser's message would quote the file
  }
}
