import { isVaultError } from '../../../core/errors.ts';
import { isBlocked } from '../../../http/errors/intermediary.ts';
import { NotConvergedError } from '../../../seal/errors.ts';
import type { BootstrapChange, Conflict, Subject } from './change.ts';

/**
 * Records what a bootstrap changes. A dry run and a run go through the same steps, which hand each write to `make`
 * together with its description.
 */
export class Ledger {
  readonly changes: BootstrapChange[] = [];
  readonly conflicts: Conflict[] = [];
  /** What the changes alone do not say, for `nextSteps`. */
  readonly notes: string[] = [];
  readonly planOnly: boolean;

  constructor(planOnly: boolean) {
    this.planOnly = planOnly;
  }

  /** Whether this bootstrap initializes the cluster. */
  get isNewCluster(): boolean {
    return this.#find({ kind: 'cluster', name: '' }) !== undefined;
  }

  /** Makes a change, unless this is a dry run. An update without fields is none. */
  async make<Result>(change: BootstrapChange, write: () => Promise<Result>): Promise<Result | undefined> {
    if (isEmpty(change)) return undefined;
    const result = this.planOnly ? undefined : await write();
    this.record(change);
    return result;
  }

  /** For a change that is not one write, such as a node that comes to vote. */
  record(change: BootstrapChange): void {
    if (!isEmpty(change) && !this.isOnlyPlanned(change)) this.changes.push(change);
  }

  /** Whether a run would have created this by now, and the dry run has not. */
  isOnlyPlanned(subject: Subject): boolean {
    return this.planOnly && this.#find(subject)?.action === 'create';
  }

  /** Returns `undefined` in the dry run of a new cluster, which cannot answer yet. */
  async read<Value>(read: () => Promise<Value>): Promise<Value | undefined> {
    return this.planOnly && this.isNewCluster ? undefined : await read();
  }

  /**
   * Reads what a write will replace. A token may write what it may not read: then a run writes without comparing, and
   * a dry run throws.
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

  /** Records a difference that stays, if it has any fields. */
  leave(subject: Subject, fields: Conflict['fields'], advice: string): void {
    const names = Object.keys(fields).join(', ');
    if (names === '') return;
    const message = `${`${subject.kind} ${subject.name}`.trim()} differs from the plan in ${names}: ${advice}`;
    this.conflicts.push({ ...subject, fields, stopsRun: false, message });
  }

  /** Records a difference with which a run cannot finish. */
  stop(subject: Subject, fields: Conflict['fields'], message: string): void {
    this.conflicts.push({ ...subject, fields, stopsRun: true, message });
  }

  get isStopped(): boolean {
    return this.conflicts.some(({ stopsRun }) => stopsRun);
  }

  /** Ends a run that cannot finish. A dry run goes on, to show the other differences. */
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
