/**
 * What must hold after every step:
 *
 * 1. The shares that the operator believes valid open every node after a restart of all. Shares called void open none.
 * 2. Each kept backup opens with shares that the operator was told to keep.
 * 3. Somebody can administer the cluster, or the operator was told beforehand when that ends.
 * 4. Reported success is true. No advice destroys what could have been saved. Steps check their own reports too.
 * 5. Through every node, an ordinary token reads the expected secrets, and is denied what its policy denies.
 */
import { verifySnapshot } from '../../../src/raft/archive/index.ts';
import { combine, parseShare } from '../../../src/shamir/index.ts';
import { ask, askLeader, caughtUp, leader, typeShares, until } from './ask.ts';
import { type Backup, type Life, law, running, voidSets } from './model.ts';
import { bringBack, createToken, logIn, restart, unseal } from './operator.ts';

export async function checkLaws(life: Life): Promise<void> {
  await logIn(life);
  await checkReads(life);
  const { aside } = life.site;
  const afterRestart = async (): Promise<void> => {
    await checkShares(life);
    await checkBeliefs(life);
  };
  // A restart hides what a process holds in memory. Where it cannot be undone, it follows only every fifth step and the last.
  if (aside) await aside(afterRestart);
  else await (life.stepsLeft % 5 === 0 ? afterRestart() : checkBeliefs(life));
  await checkBackups(life);
}

/** A standby applies a write a moment after the leader, so each node is polled. Stale memory never heals by itself. */
async function checkReads(life: Life): Promise<void> {
  const reader = { site: life.site, token: await createToken(life, 'ordinary', '1h') };
  const expected = new Map<string, string | number>([
    ['secret/app', life.secret],
    ['sys/mounts', 403],
  ]);
  for (let team = 1; team <= life.teams; team++)
    expected.set(`team-${team}/app`, team === life.team ? `of team ${team}` : 403);
  for (const id of running(life)) {
    let wrong: string[] = [];
    await until(
      life,
      () => `law 5: through ${id}, ${wrong.join('; ')}`,
      async () => {
        wrong = [];
        for (const [path, wanted] of expected) {
          const { status, data } = await ask(reader, id, path);
          const found = data?.value ?? status;
          if (found !== wanted)
            wrong.push(`${path} gives ${JSON.stringify(found)} instead of ${JSON.stringify(wanted)}`);
        }
        return wrong.length === 0;
      },
    );
  }
}

async function checkShares(life: Life): Promise<void> {
  const { stopped, seal } = life;
  await restart(life, running(life));
  for (const id of running(life))
    await (seal === 'shamir' ? tryAllSets(life, id) : unseal(life, id, life.valid));
  if (seal !== 'shamir') await tryAllSets(life, await sealLeader(life));
  await caughtUp(life, running(life));
  if (stopped === undefined) return;
  await bringBack(life, stopped);
  if (seal === 'shamir') {
    await restart(life, [stopped]);
    await tryAllSets(life, stopped);
  }
  await life.site.stop(stopped);
}

/** Recovery shares unseal a node that was sealed by hand. */
function sealLeader(life: Life): Promise<string> {
  return until(life, 'the leader to seal', async () => {
    const id = await leader(life);
    await ask(life, id, 'sys/seal', {});
    return (await ask(life, id, 'sys/seal-status')).sealed && id;
  });
}

async function tryAllSets(life: Life, id: string): Promise<void> {
  for (const { shares } of voidSets(life))
    law(1, !(await typeShares(life, id, shares)), 'void shares open a node');
  law(1, await typeShares(life, id, life.valid.shares), `the valid shares do not open ${id}`);
}

async function checkBeliefs(life: Life): Promise<void> {
  const { type, t, n } = await askLeader(life, 'sys/seal-status');
  const { threshold, shares } = life.valid.scheme;
  law(
    4,
    type === life.seal && t === threshold && n === shares,
    'the seal or the scheme is not the reported one',
  );
  const servers = (await askLeader(life, 'sys/storage/raft/configuration')).data?.config?.servers;
  law(3, servers !== undefined, 'the administrator cannot list the members');
  const members = servers.map(server => server.node_id);
  law(4, `${members.sort()}` === `${[...life.members].sort()}`, 'the members are not the reported ones');
  law(
    4,
    (await askLeader(life, 'secret/app')).data?.value === life.secret,
    'the data is not the reported one',
  );
}

const opened = new WeakSet<Backup>();

/** Recovery shares open no file. They are needed once their backup is restored, and the first law tries them then. */
async function checkBackups({ backups, store }: Life): Promise<void> {
  const names = await store.list();
  for (const backup of backups) {
    const { name, set, seal } = backup;
    law(4, names.includes(name), 'a backup is gone, and nobody said so');
    law(2, !set.destroyed, 'the shares of a kept backup were destroyed');
    if (seal !== 'shamir' || opened.has(backup)) continue;
    const { ok } = await verifySnapshot(store.read(name), { unsealKey: combine(set.shares.map(parseShare)) });
    law(2, ok, 'a backup does not open with the shares of its time');
    opened.add(backup);
  }
}
