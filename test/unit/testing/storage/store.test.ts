import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { Store } from '../../../../src/testing/storage/store.ts';

describe('Store', () => {
  it('lists direct children once, folders with a slash, in order', () => {
    const store = new Store();
    for (const key of ['logical/u/b', 'logical/u/a/x', 'logical/u/a/y', 'logical/u/c', 'logical/v/z'])
      store.put(key, 1);
    expect(store.list('logical/u/')).toEqual(['a/', 'b', 'c']);
    expect(store.list('logical/')).toEqual(['u/', 'v/']);
    expect(store.keys('logical/u/')).toEqual(['a/x', 'a/y', 'b', 'c']);
    expect(store.below('logical/u/').list('a/')).toEqual(['x', 'y']);
  });

  it('keeps its keys in order without sorting them again', () => {
    const store = new Store();
    store.put('logical/u/b', 1);
    store.list('logical/u/');
    const sort = vi.spyOn(Array.prototype, 'sort');
    for (const name of ['c', 'a', 'b']) store.put(`logical/u/${name}`, 1);
    const [names, sorts] = [store.list('logical/u/'), sort.mock.calls.length];
    expect([names, sorts]).toEqual([['a', 'b', 'c'], 0]);
  });

  it('resets to any of several checkpoints from mark(), in any order, any number of times', () => {
    const store = new Store();
    store.put('a/x', 1);
    const one = store.mark();
    store.put('a/x', 2);
    store.put('a/y', 2);
    const two = store.mark();
    store.deletePrefix('a/');
    store.reset(two);
    expect([store.get('a/x'), store.get('a/y')]).toEqual([2, 2]);
    store.put('a/x', 3);
    store.reset(one);
    expect([store.get('a/x'), store.get('a/y')]).toEqual([1, undefined]);
    store.reset(two);
    expect([store.get('a/x'), store.get('a/y')]).toEqual([2, 2]);
    store.reset(one);
    expect(store.get('a/x')).toBe(1);
  });

  it('changes the version of a key with each write, and with a reset', () => {
    const store = new Store();
    store.put('a/x', 1);
    const mark = store.mark();
    const before = store.version('a/x');
    store.put('a/x', 2);
    const changed = store.version('a/x');
    store.reset(mark);
    expect(changed).toBeGreaterThan(before);
    expect(store.version('a/x')).not.toBe(changed);
  });

  it('matches a Map model under random puts, deletes, checkpoints and resets', async () => {
    const key = fc.constantFrom('a/x', 'a/y', 'b/c/x', 'b/c/y', 'b/d');
    const step = fc.oneof(
      fc.record({ kind: fc.constant('put' as const), key, value: fc.integer() }),
      fc.record({ kind: fc.constant('delete' as const), key }),
      fc.record({ kind: fc.constant('mark' as const) }),
      fc.record({ kind: fc.constant('reset' as const), to: fc.nat(5) }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), steps => {
        const store = new Store();
        let model = new Map<string, number>();
        const marks: { mark: ReturnType<Store['mark']>; model: Map<string, number> }[] = [];
        for (const one of steps) {
          if (one.kind === 'put') {
            store.put(one.key, one.value);
            model.set(one.key, one.value);
          } else if (one.kind === 'delete') {
            store.delete(one.key);
            model.delete(one.key);
          } else if (one.kind === 'mark') {
            marks.push({ mark: store.mark(), model: new Map(model) });
          } else {
            const to = marks[one.to % Math.max(marks.length, 1)];
            if (to === undefined) continue;
            store.reset(to.mark);
            model = new Map(to.model);
          }
          expect([...store.entries()].sort()).toEqual([...model].sort());
          expect(store.keys('b/')).toEqual(
            [...model.keys()]
              .filter(name => name.startsWith('b/'))
              .map(name => name.slice(2))
              .sort(),
          );
        }
      }),
    );
  });
});
