import { isVaultError } from '../../../core/errors.ts';
import { isBlocked } from '../../../http/ignore-failure.ts';
import { NotConvergedError } from '../../../seal/errors.ts';
import type { BootstrapChange, Conflict, Subject } from './change.ts';

/**
 * Records what a bootstrap changes. A dry run and a real run execute the same steps, which pass each write to
 * `apply` together with its description.
 */
export class Ledger {
  readonly changes: BootstrapChange[] = [];
  readonly conflicts: Conflict[] = [];
  /** Remarks that the list of changes does not convey. They are added to `nextSteps`. */
  readonly notes: string[] = [];
  readonly planOnly: boolean;

  constructor(planOnly: boolean) {
    this.planOnly = planOnly;
  }

  /** Whether this bootstrap initializes the cluster. */
  get isNewCluster(): boolean {
    return this.#find({ kind: 'cluster', name: '' }) !== undefined;
  }

  /** Records a change, and writes it unless this is a dry run. An update without fields is skipped. */
  async apply<Result>(change: BootstrapChange, write: () => Promise<Result>): Promise<Result | undefined> {
    if (isEmpty(change)) return undefined;
    const result = this.planOnly ? undefined : await write();
    this.record(change);
    return result;
  }

  /** Records a change that is not a single write, such as a node becoming a voter. */
  record(change: BootstrapChange): void {
    if (!isEmpty(change) && !this.isOnlyPlanned(change)) this.changes.push(change);
  }

  /** Returns whether a real run would have created this resource by now, while the dry run has not. */
  isOnlyPlanned(subject: Subject): boolean {
    return this.planOnly && this.#find(subject)?.action === 'create';
  }

  /**
   * Performs a read. Returns `undefined` in the dry run of a new cluster, which cannot serve requests yet.
   */
  async read<Value>(read: () => Promise<Value>): Promise<Value | undefined> {
    return this.planOnly && this.isNewCluster ? undefined : await read();
  }

  /**
   * Reads the value that a write will replace. A token may be allowed to write what it cannot read. A real
   * run then writes without comparing, and a dry run throws.
   */
  async readOld<Value extends object>(
    read: () => Promise<Value | undefined>,
  ): Promise<Value | 'absent' | 'unknown'> {
    if (this.isNewCluster) return 'absent';
    try {
      return (await read()) ?? 'absent';
    } catch (error) {
      if (isVaultError(error, 'NOT_FOUND')) return 'absent';
      if (isBlocked(error) && !this.planOnly) return 'unknown';
      throw error;
    }
  }

  /** Records a conflict that does not stop the run, unless it has no fields. */
  addConflict(subject: Subject, fields: Conflict['fields'], advice: string): void {
    const names = Object.keys(fields).join(', ');
    if (names === '') return;
    const message = `${`${subject.kind} ${subject.name}`.trim()} differs from the plan in ${names}: ${advice}`;
    this.conflicts.push({ ...subject, fields, stopsRun: false, message });
  }

  /** Records a conflict that prevents the run from finishing. */
  addFatalConflict(subject: Subject, fields: Conflict['fields'], message: string): void {
    this.conflicts.push({ ...subject, fields, stopsRun: true, message });
  }

  get isStopped(): boolean {
    return this.conflicts.some(({ stopsRun }) => stopsRun);
  }

  /**
   * Throws if a conflict prevents the run from finishing. A dry run continues, to show the other differences.
   */
  throwIfStopped(): void {
    if (this.planOnly || !this.isStopped) return;
    const missing = this.conflicts.filter(({ stopsRun }) => stopsRun).map(({ message }) => message);
    throw new NotConvergedError('bootstrapCluster', missing);
  }

  #find({ kind, name }: Subject): BootstrapChange | undefined {
    return this.changes.find(change => change.kind === kind && change.name === name);
  }
}

function isEmpty({ action, fields }: BootstrapChange): boolean {
  return action === 'update' && Object.keys(fields).length === 0;
}
