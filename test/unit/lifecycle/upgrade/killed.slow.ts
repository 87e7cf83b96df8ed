/** Kills an upgrade at its requests, and runs it again. `VAULT_LIFECYCLE_KILL_EVERY=1` tries every request. */
import { expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import { verifyBackup } from '../../../../src/lifecycle/index.ts';
import { type OldFake, oldFake, type Shape } from './old-fake.ts';

const every = Number(process.env['VAULT_LIFECYCLE_KILL_EVERY'] ?? 29);
const accepted = { allowDowntime: true };

/** The servers get `count` requests, and then nothing more. Returns false if the run needed no more. */
function killAfter({ fake, connect, upgrade }: OldFake, count: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const stop = new AbortController();
    let left = count;
    const transport: Transport = async request => {
      if (--left > 0) return await fake.transport(request);
      if (left === 0) {
        await fake.transport(request).catch(() => {});
        resolve(true);
        stop.abort();
      }
      return await new Promise(() => {});
    };
    upgrade(accepted, { signal: stop.signal }, connect(transport)).then(() => resolve(false), reject);
  });
}

it.each<Shape>([
  { product: 'openbao' },
  { product: 'vault' },
  { product: 'openbao', nodes: 5, seal: 'transit' },
  { product: 'vault', nodes: 1 },
  { product: 'openbao', nodes: 2 },
])('a killed upgrade of the cluster %j is finished by a rerun that restarts no node twice', async shape => {
  const old = await oldFake(shape);
  const { fake, store, restarted, plan } = old;
  const ids = fake.nodes.map(({ id }) => id);
  const before = await old.states();
  const mark = fake.mark();
  const restartsAtKill = new Set<number>();
  // A single node gets so few requests after its restart that a sample can miss them all.
  const step = ids.length === 1 ? 1 : every;
  for (let count = 1; await killAfter(old, count); count += step) {
    const at = `killed after request ${count}`;
    restartsAtKill.add(restarted.length);
    const { backup } = await old.upgrade(accepted).catch((error: Error) => {
      expect(error.message, at).toContain('another rekey is in progress');
      return old.upgrade(accepted, { takeOver: true });
    });
    expect(restarted.splice(0), at).toEqual([...ids.slice(1), ids[0]]);
    expect(await old.states(), at).toEqual(ids.map(() => plan.to));
    expect(backup?.version, at).toBe(before[0]);
    expect(backup && (await verifyBackup(store, backup)).ok, at).toBe(true);
    fake.reset(mark);
    store.files.clear();
  }
  expect(restartsAtKill.size).toBe(ids.length + 1);
});
