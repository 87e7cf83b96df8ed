import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { DueQueue } from '../../../src/secrets/leases/due-queue.ts';

it('DueQueue returns items in order of due time, even after items were moved or removed', async () => {
  const change = fc.tuple(fc.nat(20), fc.oneof(fc.nat(1000), fc.constant(Number.POSITIVE_INFINITY)));
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 200 }), changes => {
      const items = Array.from({ length: 21 }, (_, name) => ({ name }));
      const queue = new DueQueue<{ name: number }>();
      const model = new Map<number, number>();
      for (const [name, dueMs] of changes) {
        queue.set(items[name] as { name: number }, dueMs);
        if (Number.isFinite(dueMs)) model.set(name, dueMs);
        else model.delete(name);
        expect(queue.nextMs).toBe(Math.min(Number.POSITIVE_INFINITY, ...model.values()));
      }
      expect(queue.size).toBe(model.size);
      const order = [...model.values()].sort((one, other) => one - other);
      for (const dueMs of order) {
        expect(queue.take(dueMs - 0.5)).toBeUndefined();
        expect(model.get((queue.take(dueMs) as { name: number }).name)).toBe(dueMs);
      }
      expect(queue.size).toBe(0);
    }),
  );
});
