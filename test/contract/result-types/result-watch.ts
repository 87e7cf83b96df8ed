import type { Schema } from '../../support/schemas/schema.ts';
import { validate } from '../../support/schemas/validate.ts';
import type { Group, Method } from './declared.ts';

type Callable = (this: unknown, ...args: unknown[]) => unknown;

export interface Findings {
  readonly mismatches: Set<string>;
  readonly counts: Record<string, number>;
}

/** Compares what methods return with what they declare. It only records, because a caller may catch an error. */
export class ResultWatch {
  readonly #watched = new WeakSet<object>();
  #findings: Findings = { mismatches: new Set(), counts: {} };

  /** Returns the findings since the last call. */
  take(): Findings {
    const findings = this.#findings;
    this.#findings = { mismatches: new Set(), counts: {} };
    return findings;
  }

  /** Watches an instance or a prototype, and every group that is reached through it. */
  watchGroup<Owner extends object>(owner: Owner, { methods, groups }: Group): Owner {
    if (this.#watched.has(owner)) return owner;
    this.#watched.add(owner);
    for (const [key, method] of methods) this.watchMethod(owner, key, method);
    for (const [key, group] of groups) {
      const watch = (member: unknown): object => this.watchGroup(member as object, group);
      const getter = Object.getOwnPropertyDescriptor(owner, key)?.get;
      if (getter === undefined) watch(Reflect.get(owner, key));
      else Object.defineProperty(owner, key, { get: mapResult(getter, watch) });
    }
    return owner;
  }

  watchMethod(owner: object, key: string, { name, result }: Method): void {
    const value = mapResult(Reflect.get(owner, key), returned => {
      if ('methods' in result) return this.watchGroup(returned as object, result);
      return observe(returned, settled => this.#check(name, result, settled));
    });
    Object.defineProperty(owner, key, { value, configurable: true, writable: true });
  }

  #check(name: string, schema: Schema, value: unknown): void {
    const { counts, mismatches } = this.#findings;
    counts[name] = (counts[name] ?? 0) + 1;
    for (const mismatch of validate(schema, value, `${name}()`)) mismatches.add(mismatch);
  }
}

function mapResult(original: Callable, map: (result: unknown) => unknown): Callable {
  return function (...args) {
    return map(original.apply(this, args));
  };
}

/** Passes a result on, and shows `see` the value itself, what a promise resolves to, or what a generator yields. */
function observe(result: unknown, see: (value: unknown) => void): unknown {
  if (Symbol.asyncIterator in Object(result)) return observeItems(result as AsyncIterable<unknown>, see);
  const pass = (value: unknown): unknown => {
    see(value);
    return value;
  };
  return result instanceof Promise ? result.then(pass) : pass(result);
}

async function* observeItems(items: AsyncIterable<unknown>, see: (item: unknown) => void): AsyncGenerator {
  for await (const item of items) {
    see(item);
    yield item;
  }
}
