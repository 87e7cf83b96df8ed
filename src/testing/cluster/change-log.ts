import type { Json } from '../wire/json.ts';

/** The changes of one request. */
export interface Batch {
  /** The number of the last write before this batch. */
  readonly from: number;
  /** The number of the last write of this batch. */
  write: number;
  atMs: number;
  /** The node that was active. It keeps these changes even after it loses leadership. */
  readonly by: string | undefined;
  /** The raft term in which they were made. */
  readonly term: number;
  /** The value of each key before this batch, or `undefined` if the key did not exist. */
  readonly before: Map<string, Json | undefined>;
  /** Whether standbys have already applied the batch, as they do at once if it needed several raft entries. */
  known: boolean;
}

interface Leadership {
  readonly activeId?: string | undefined;
  readonly term: number;
}

/** Beyond this number, old batches are merged. */
const maxBatches = 512;

/** Tokens and leases need several raft entries, and each entry makes standbys apply the previous one. */
const inSeveralEntries = /(^|\/)sys\/(token|expire|wrapping)\//;

/** The latest changes of a storage, from which the data of a lagging standby is reconstructed. */
export class ChangeLog {
  #batches: Batch[] = [];
  #isOpen = false;

  get length(): number {
    return this.#batches.length;
  }

  get newest(): Batch | undefined {
    return this.#batches.at(-1);
  }

  /** Closes the current batch, so that later writes belong to another request. */
  close(): void {
    this.#isOpen = false;
  }

  add(
    write: number,
    atMs: number,
    key: string,
    before: Json | undefined,
    { activeId: by, term }: Leadership,
  ): void {
    let batch = this.#isOpen ? this.newest : undefined;
    if (batch === undefined) {
      batch = { from: write - 1, write, atMs, by, term, before: new Map(), known: false };
      this.#batches.push(batch);
      this.#isOpen = true;
    }
    batch.write = write;
    if (!batch.before.has(key)) batch.before.set(key, before);
    if (inSeveralEntries.test(key)) batch.known = true;
  }

  /** The last write up to `write` that completes a request, or 0. */
  endedBy(write: number): number {
    return this.#batches.findLast(batch => batch.write <= write)?.write ?? 0;
  }

  /** The term of the write that follows `write`, if there is one. */
  termAfter(write: number): number | undefined {
    return this.#batches.find(batch => batch.write > write)?.term;
  }

  /** The last write that had been made at this time, or 0. */
  lastWriteAt(timeMs: number): number {
    return this.#batches.findLast(batch => batch.atMs <= timeMs)?.write ?? 0;
  }

  /** The last write of the latest request that changed this key, or 0. */
  lastChangeOf(key: string): number {
    return this.#batches.findLast(batch => batch.before.has(key))?.write ?? 0;
  }

  /** Replicates the newest change to every standby that is not lagging. */
  spread(): void {
    const { newest } = this;
    if (newest) newest.known = true;
    this.close();
  }

  /** The values that were overwritten after a write. */
  before(write: number): ReadonlyMap<string, Json | undefined> {
    const values = new Map<string, Json | undefined>();
    for (const batch of this.#batches) {
      if (batch.write <= write) continue;
      for (const [key, value] of batch.before) if (!values.has(key)) values.set(key, value);
    }
    return values;
  }

  /** Drops the batches that every standby has applied. `positions` has the last write of each standby. */
  trim(positions: readonly number[]): void {
    const first = Math.min(...positions);
    const newest = this.newest;
    this.#batches = this.#batches.filter(batch => batch.write > first || batch === newest);
    if (this.#batches.length > maxBatches) this.#merge(positions);
  }

  /** Merges old batches. The newest stay separate, because a standby may still stop at one of them. */
  #merge(positions: readonly number[]): void {
    const recent = this.#batches.splice(-maxBatches / 2);
    const merged: Batch[] = [];
    for (const batch of this.#batches) {
      const last = merged.at(-1);
      if (last === undefined || positions.some(one => one >= last.write && one < batch.write)) {
        merged.push({ ...batch, before: new Map(batch.before) });
        continue;
      }
      last.write = batch.write;
      last.atMs = batch.atMs;
      for (const [key, value] of batch.before) if (!last.before.has(key)) last.before.set(key, value);
    }
    this.#batches = [...merged, ...recent];
  }

  /** Called when a test has set the clock back. */
  setBack(byMs: number): void {
    for (const batch of this.#batches) batch.atMs -= byMs;
  }

  mark(): readonly Batch[] {
    this.close();
    return [...this.#batches];
  }

  reset(batches: readonly Batch[]): void {
    this.close();
    this.#batches = [...batches];
  }
}
