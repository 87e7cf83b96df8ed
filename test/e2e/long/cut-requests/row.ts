import { isVaultError, type VaultError } from '../../../../src/core/errors.ts';
import type { CutPlan } from './cut.ts';
import type { CuttableCluster, CuttableOptions } from './cuttable-cluster.ts';

/** A column of the table. */
export type Aim = Pick<CutPlan, 'fault' | 'afterWrites'>;

export interface Cell {
  readonly cluster: CuttableCluster;
  readonly aim: Aim;
  /** Adds to the cell's result line. */
  note(text: string): void;
}

/** One request, which a procedure sends. `run` cuts it, checks each claim of the procedure, and follows its advice. */
export interface Row {
  readonly request: string;
  readonly cluster: CuttableOptions;
  run(cell: Cell): Promise<void>;
}

export type Settled<Value> =
  | { readonly value: Value; readonly error?: undefined }
  | { readonly value?: undefined; readonly error: VaultError };

/** The `timeoutMs` of procedures. It allows for a stall and several elections. */
export const timeoutMs = 25_000;

/** Runs a procedure, and notes how it has ended. An error that is not the package's own fails the cell. */
export async function settle<Value>(
  { note }: Cell,
  procedure: Promise<Value>,
  describe: (value: Value) => string = () => 'resolved',
): Promise<Settled<Value>> {
  try {
    const value = await procedure;
    note(describe(value));
    return { value };
  } catch (error) {
    if (!isVaultError(error)) throw error;
    note(`${error.code} (${error.message})`);
    return { error };
  }
}
