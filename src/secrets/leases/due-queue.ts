/** A queue that returns the item that is due first: a binary heap in which items can be moved. */
export class DueQueue<Item extends object> {
  readonly #heap: Item[] = [];
  readonly #dueMs = new Map<Item, number>();
  readonly #at = new Map<Item, number>();

  get size(): number {
    return this.#heap.length;
  }

  /** When the first item is due; `Infinity` if the queue is empty. */
  get nextMs(): number {
    const [first] = this.#heap;
    return first === undefined ? Number.POSITIVE_INFINITY : this.#due(first);
  }

  /** Adds an item or moves it. `Infinity` removes it. */
  set(item: Item, dueMs: number): void {
    if (dueMs === Number.POSITIVE_INFINITY) {
      this.delete(item);
      return;
    }
    const at = this.#at.get(item) ?? this.#heap.length;
    this.#dueMs.set(item, dueMs);
    this.#place(item, at);
    this.#sink(this.#rise(at));
  }

  delete(item: Item): void {
    const at = this.#at.get(item);
    if (at === undefined) return;
    this.#at.delete(item);
    this.#dueMs.delete(item);
    const last = this.#heap.pop() as Item;
    if (last === item) return;
    this.#place(last, at);
    this.#sink(this.#rise(at));
  }

  /** Removes and returns the first item, if it is due now. */
  take(nowMs: number): Item | undefined {
    const [first] = this.#heap;
    if (first === undefined || this.#due(first) > nowMs) return undefined;
    this.delete(first);
    return first;
  }

  #due(item: Item): number {
    return this.#dueMs.get(item) as number;
  }

  #place(item: Item, at: number): void {
    this.#heap[at] = item;
    this.#at.set(item, at);
  }

  #swap(one: number, other: number): void {
    const item = this.#heap[one] as Item;
    this.#place(this.#heap[other] as Item, one);
    this.#place(item, other);
  }

  #before(one: number, other: number): boolean {
    return this.#due(this.#heap[one] as Item) < this.#due(this.#heap[other] as Item);
  }

  #rise(from: number): number {
    let at = from;
    for (let above = (at - 1) >> 1; at > 0 && this.#before(at, above); above = (at - 1) >> 1) {
      this.#swap(at, above);
      at = above;
    }
    return at;
  }

  #sink(from: number): void {
    for (let at = from; ;) {
      let least = at;
      for (const below of [2 * at + 1, 2 * at + 2]) {
        if (below < this.#heap.length && this.#before(below, least)) least = below;
      }
      if (least === at) return;
      this.#swap(at, least);
      at = least;
    }
  }
}
