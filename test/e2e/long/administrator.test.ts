import { expect, it, vi } from 'vitest';
import { Administrator, type Change, changesOn } from '../../model/credentials/administrator.ts';
import { startPassiveService } from '../../model/credentials/passive-service.ts';
import { startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { pause, startSessionServer } from '../live/session-setup.ts';

/** Vault fails an update with "queue is empty" while it is working on its queue of rotations. */
const retried = (write: () => Promise<void>) => vi.waitFor(write, 60_000);

describeOnServers('a passive service', ({ id }) => {
  it("keeps working credentials through an administrator's changes", { timeout: 900_000 }, async ({
    annotate,
  }) => {
    const hasSchedules = id.startsWith('vault');
    await using postgres = await startPostgres();
    await using server = await startSessionServer({ flavor: id, nodes: 3 });
    await server.root.sys.mounts.enable('database', { type: 'database' });
    await server.root.write('database/config/shop', { ...postgres.connection, allowed_roles: '*' });

    /** Each phase makes its changes, and then waits until the consumer of each static role has had more passwords. */
    async function run(name: string, ...phases: [RegExp, rotations: number][]): Promise<Change[]> {
      const administrator = new Administrator(server.root, name);
      await postgres.sql(`CREATE USER ${name}_period; CREATE USER ${name}_schedule`);
      await retried(() => administrator.createRoles(hasSchedules));
      await using service = await startPassiveService(server.client(), administrator, hasSchedules);
      const applied: Change[] = [];
      const statics = service.consumers.filter(({ role }) => role !== 'dynamic');
      for (const [pattern, rotations] of phases) {
        for (const { gapsMs } of statics) gapsMs.length = 0;
        for (const change of changesOn(hasSchedules).filter(one => pattern.test(one))) {
          await retried(() => administrator.apply(change));
          applied.push(change);
        }
        await pause(130_000); // By then, the service has read its roles again.
        const fewest = () => Math.min(...statics.map(({ gapsMs }) => gapsMs.length));
        await expect.poll(fewest, { timeout: 300_000, interval: 1000 }).toBeGreaterThanOrEqual(rotations);
        for (const consumer of service.consumers) {
          const logIn = async () =>
            (await postgres.canLogIn(consumer.login)) && postgres.canLogIn(await consumer.ready());
          await expect.poll(logIn, { timeout: 30_000, interval: 1000 }).toBe(true);
        }
        await annotate(
          `${pattern}: ${statics.map(({ role, gapsMs }) => `by ${role} [${gapsMs}] ms`).join(', ')}`,
        );
      }
      expect([...service.events]).toEqual(['renewed']);
      return applied;
    }

    const applied = await Promise.all([
      run('shorter', [/shorter|frequent/, 5]),
      run('longer', [/longer|daily/, 0], [/manual/, 1]),
    ]);
    expect(applied.flat().sort()).toEqual(changesOn(hasSchedules).sort());
  });
});
