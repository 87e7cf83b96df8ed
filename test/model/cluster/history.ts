/**
 * The steps of these histories follow from their seed alone, so that real servers and the fake can play the same one.
 * It kills no script: the number of requests before a given point depends on how often a script has to poll.
 */
import * as fc from 'fast-check';
import { messageOf } from '../../../src/core/is-error.ts';
import { snapshotEntries } from '../../../src/raft/archive/index.ts';
import type { Birth, Model } from './model.ts';
import { allSteps, live } from './play.ts';
import { today } from './product.ts';
import { keyringTerm, leader, until } from './requests.ts';
import { machines, type Site } from './site.ts';

/** How often each step is drawn, by its name. */
type Weights = Readonly<Record<string, number>>;

/** Steps that need months to pass, or that send nothing to a server, are left out. */
const basicWeights: Weights = {
  'SIGTERM under keepUnsealed': 5,
  restore: 5,
  'undo a restore': 6,
  rotate: 4,
  upgrade: 3,
  'failed upgrade': 3,
  'roll back an upgrade': 2,
  'back up': 1,
  rekey: 1,
  'stop a node': 2,
  'start a node': 2,
  'replace a node': 1,
  'migrate the seal': 1,
};

/** These take real servers up to minutes each, so the history that CI plays has none of them. */
const slowWeights: Weights = {
  'restore into another cluster': 3,
  'restore while a node is down': 2,
  'restore across a raft TLS rotation': 2,
  'restore a namespace with its own seal': 3,
  'a node returns empty': 3,
  'a node of the previous version joins': 2,
};

/** The result of a step, without the details that differ between runs. */
export interface Outcome {
  readonly step: string;
  /** The name of the step, and the situations that it covered. */
  readonly met: readonly string[];
  /** The next steps and error messages of its procedures. */
  readonly messages: readonly string[];
  /** The `core/upgrade/` records of the snapshot that the step restored. Servers keep each for two minutes after a rotation. */
  readonly upgradeKeys: readonly string[];
  /** Whether the step restores a cluster that has had no election since an earlier restore. */
  readonly followsRestore: boolean;
  /** The state of the cluster after the step, as confirmed by the invariants. */
  readonly cluster: Pick<Model, 'release' | 'seal' | 'members' | 'stopped' | 'team'> & {
    readonly term: number;
  };
}

export interface History {
  readonly seed: number;
  readonly length: number;
  /** Leaves out the slow steps, and checks the sixth invariant only at the end. */
  readonly isQuick?: boolean;
}

/** The history that CI plays on real servers. fixed-seeds.slow.ts checks that it still has every kind of step. */
export const ciHistory: History = { seed: 24, length: 15, isQuick: true };

/**
 * The seeds of the nightly histories on real servers, by the version that they begin with. histories.slow.ts checks
 * that they still cover every slow step.
 */
export const nightlySeeds: Readonly<Record<'previous' | 'newest', readonly number[]>> = {
  previous: [4, 6, 24, 45],
  newest: [3, 8, 9, 20, 35, 68],
};

export function plainBirth(seed: number): Birth {
  return {
    seed,
    seal: seed % 5 === 0 ? 'transit' : 'shamir',
    custody: 'key file',
    adminExpires: false,
    shelf: 'memory',
    killsScripts: false,
    restartCheck: 'after each procedure',
  };
}

export async function playHistory(
  site: Site,
  { seed, length, isQuick }: History,
): Promise<readonly Outcome[]> {
  const birth: Birth = { ...plainBirth(seed), ...(isQuick && { restartCheck: 'at the end' }) };
  const weights = isQuick ? basicWeights : { ...basicWeights, ...slowWeights };
  const steps = allSteps.map(({ name, arbitrary }) => ({ arbitrary, weight: weights[name] ?? 0 }));
  const commands = await fc.sample(fc.noBias(fc.oneof(...steps)), { seed, numRuns: 10 * length });
  const outcomes: Outcome[] = [];
  let met: string[] = [];
  await live({ site, product: today, birth, length, met: situation => met.push(situation) }, async model => {
    for (const command of commands) {
      if (!command.check(model)) continue;
      const step = String(command)
        .trim()
        .replace(/,?"kill":\{.*?\}/, '');
      const followsRestore = step.includes('restore') && (await leaderRecords(model)).length > 1;
      met = [];
      await command.run(model, undefined).catch((cause: unknown) => {
        const story = [...outcomes.map(outcome => outcome.step), step].join('\n  ');
        throw new Error(`step ${outcomes.length + 1} of seed ${seed}: ${messageOf(cause)}\n  ${story}`, {
          cause,
        });
      });
      const { release, seal, members, stopped, team } = model;
      const cluster = { release, seal, members, stopped, team, term: await keyringTerm(model) };
      const messages = withoutRaces(model, met);
      const upgradeKeys = met.some(name => /^restore (back|for)wards$/.test(name))
        ? await keysOf(model.store.read(model.lineage.at(-1) as string), 'core/upgrade/')
        : [];
      outcomes.push({
        step,
        met,
        messages: messages.map(line => generalize(model, line)),
        upgradeKeys,
        followsRestore,
        cluster,
      });
    }
  });
  return outcomes;
}

/** Returns the advice and error messages, without those that depend on a race among the servers. */
function withoutRaces({ messages, stopped }: Model, met: readonly string[]): readonly string[] {
  // Vault's leader may seal itself before the standbys do, and a race decides whether they follow.
  if (met.includes('restore seals the nodes'))
    return messages.filter(line => line.startsWith('restoreSnapshot:'));
  return (
    messages
      .filter(
        line => stopped !== undefined || !/may have missed the restore: it then needs the seal/.test(line),
      )
      // Another race decides whether an OpenBao node that joins after a restore replays the log from before it.
      .filter(line => !/joins after a restore/.test(line))
  );
}

/** A restore adds the record of the snapshot's leader to the current leader's, and the next election deletes it. */
function leaderRecords(model: Model): Promise<string[]> {
  let failure = '';
  const what = (): string => `a snapshot (${failure})`;
  return until(model, what, async () => {
    const origin = model.site.address(await leader(model));
    try {
      const snapshot = await model.site.transport({
        origin,
        method: 'GET',
        path: '/v1/sys/storage/raft/snapshot',
        headers: { 'x-vault-token': model.token ?? '' },
      });
      if (snapshot.status !== 200) throw new Error(`${snapshot.status} ${await snapshot.text()}`);
      return await keysOf(snapshot.stream(), 'core/leader/');
    } catch (error) {
      failure = messageOf(error);
      return undefined; // During an election, the response is an error or is cut off.
    }
  });
}

async function keysOf(snapshot: AsyncIterable<Uint8Array>, prefix: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of snapshotEntries(snapshot)) if (key.startsWith(prefix)) keys.push(key);
  return keys;
}

/** Elections decide which node has which role, and whether a new version is already known to lead when an upgrade fails. */
function generalize({ site }: Model, line: string): string {
  return machines
    .reduce((text, id) => text.replaceAll(site.address(id), id), line)
    .replaceAll(/node\d(-rebuilt)?/g, 'NODE')
    .replaceAll(/(?<=NODE@127\.0\.0\.1:)\d+/g, 'PORT')
    .replace(/Rollback: .*(never start)/, 'Rollback: $1')
    .replaceAll(/[\w.-]+\.snap/g, 'BACKUP')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
    .replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, 'ID')
    .replaceAll(/\b[\da-f]{8,}\b/g, 'ID')
    .replaceAll(site.versions.newest, 'NEWEST')
    .replaceAll(site.versions.previous, 'PREVIOUS');
}
