import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type ts from 'typescript';
import { assert, describe, expect, it, onTestFinished } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { failureOf } from '../../../support/failure.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import { isGroup } from '../methods.ts';
import { allExports, fieldsOf, has, isClient, signatureOf } from '../signatures.ts';
import { causes, usualNeeds } from './causes.ts';
import { expectNamed, expectText, textOf } from './expect-named.ts';
import { handles, type Running } from './handles.ts';
import { type Call, type Procedure, procedures } from './procedures.ts';
import { Site } from './site.ts';

allowWarnings(/^certificateFiles: folder: cannot write/);

/** The complete table takes minutes, so one part runs for every change, and the rest nightly. */
const isNightly = process.env['VAULT_LIFECYCLE_CAUSES'] === 'nightly';
const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'vault-2.0'];

it('the table has a row for each export that takes a client or returns a handle', () => {
  const hasClient = (type: ts.Type, depth = 0): boolean =>
    isClient(type) ||
    type.getCallSignatures().some(call => signatureOf('', call).parameters.some(one => isClient(one.type))) ||
    (depth < 2 &&
      fieldsOf(type.getNumberIndexType() ?? type).some(field => hasClient(field.type, depth + 1)));
  const wanted = allExports
    .filter(
      ({ parameters, result }) => has(result, 'close') || parameters.some(({ type }) => hasClient(type)),
    )
    // The methods of these send one request each, like those of the client.
    .filter(({ name, result }) => !isGroup(result) && name !== 'api' && name !== 'sysKeys')
    .map(({ name }) => name);
  const rows = Object.keys({ ...procedures, ...handles }).map(name => name.split(',')[0]);
  expect(wanted).toEqual(
    expect.arrayContaining(['takeBackup', 'migrateSeal', 'restoreDrill', 'followAuditLog']),
  );
  expect(wanted.filter(name => !rows.includes(name))).toEqual([]);
});

describe.each(rowsOf(procedures).filter(isInThisPart))('%s on %s', (_, flavor, job) => {
  const { needs = usualNeeds } = job;

  for (const [name, cause] of Object.entries(causes)) {
    const isAffected = needs.includes(cause.breaks);

    it(isAffected ? `names ${name}, and works without it` : `works in spite of ${name}`, async () => {
      const { site, run } = await prepare(flavor, job);
      await site.finish(cause.begin(site));
      if (isAffected) {
        expectNamed(await failureOf(run()), cause);
        expectNamed(await failureOf(run({ signal: site.deadline(3000) })), cause, 'the error at a deadline');
        await site.finish(cause.end(site));
      }
      await run();
    });
  }
});

describe.each(isNightly ? rowsOf(procedures) : [])('%s on %s, during its run,', (_, flavor, job) => {
  let requests: Promise<number> | undefined;

  for (const [name, cause] of Object.entries(causes)) {
    const isAffected = (job.needs ?? usualNeeds).includes(cause.breaks);
    it.each([25, 50, 75, 95])(
      `completes, or names ${name} that begins after %i percent of its requests`,
      async percent => {
        requests ??= countRequests(flavor, job);
        let left = Math.floor(((await requests) * percent) / 100);
        const { site, run } = await prepare(flavor, job);
        site.beforeRequest = () => left-- === 0 && cause.begin(site);
        const error = await failureOf(run());
        if (isAffected && error !== undefined) expectNamed(error, cause);
        else expect(error).toBeUndefined();
      },
    );
  }
});

describe.each(rowsOf(handles).filter(isInThisPart))(
  'a running %s on %s',
  (_, flavor, { needs = usualNeeds, reportsOnce, start }) => {
    for (const [name, cause] of Object.entries(causes)) {
      const isAffected = needs.includes(cause.breaks);
      it(isAffected ? `reports ${name}, and recovers` : `works in spite of ${name}`, async () => {
        const site = await openSite(flavor);
        const stop = new AbortController();
        onTestFinished(() => stop.abort());
        const events: object[] = [];
        const running = await site.finish(
          start(site, { signal: stop.signal, onEvent: event => events.push(event) }),
        );
        await expectWorking(site, running, 'at first');
        events.length = 0;
        await site.finish(cause.begin(site));
        if (isAffected) {
          await use(site, running, 240_000);
          expectText(textOf(events), cause, 'events');
          const health = running.health?.();
          if (health) expect.soft(health.state).not.toBe('fresh');
          if (health && 'reason' in health) expectText(textOf(health.reason), cause, 'health()');
          if (reportsOnce) {
            events.length = 0;
            await use(site, running, 60_000);
            expect.soft(events.length, 'repeated reports').toBe(0);
          }
        } else await expectWorking(site, running, 'meanwhile');
        await site.finish(cause.end(site));
        if (isAffected) await site.finish(running.repair?.());
        await expectWorking(site, running, 'afterwards');
        if (!isAffected) expect(textOf(events)).not.toMatch(/failed|held/);
      });
    }
  },
);

function rowsOf<Job extends Pick<Procedure, 'needs' | 'only'>>(
  jobs: Readonly<Record<string, Job>>,
): [string, FakeFlavor, Job][] {
  return Object.entries(jobs).flatMap(([name, job]) =>
    (job.only ? [job.only] : flavors).map((flavor): [string, FakeFlavor, Job] => [name, flavor, job]),
  );
}

function isInThisPart([, flavor, { only }]: [
  string,
  FakeFlavor,
  Pick<Procedure, 'needs' | 'only'>,
]): boolean {
  return (flavor === (only ?? flavors[0])) !== isNightly;
}

async function prepare(
  flavor: FakeFlavor,
  job: Procedure,
): Promise<{ site: Site; run(call?: Call): Promise<unknown> }> {
  const site = await openSite(flavor);
  const prepared = await site.finish(job.prepare?.(site));
  await site.clock.advance(1000); // The standbys lag behind.
  return { site, run: (call = {}) => site.finish(job.run(site, call, prepared)) };
}

async function countRequests(flavor: FakeFlavor, job: Procedure): Promise<number> {
  const { site, run } = await prepare(flavor, job);
  let count = 0;
  site.beforeRequest = () => count++;
  await run();
  return count;
}

async function openSite(flavor: FakeFlavor): Promise<Site> {
  const site = new Site(flavor);
  site.shortestWaitMs = 2000;
  await site.issueToken();
  await site.clock.advance(15_000);
  return site;
}

async function expectWorking(site: Site, running: Running, when: string): Promise<void> {
  await use(site, running, 20_000);
  const before = await resultOf(site, running);
  await site.finish(running.provoke?.());
  const startMs = site.clock.monotonicMs();
  for (
    let now = before;
    now === undefined || isDeepStrictEqual(now, before);
    now = await resultOf(site, running)
  ) {
    const passedMs = site.clock.monotonicMs() - startMs;
    assert(passedMs < 900_000, `it must work ${when}`);
    // File I/O and compression take real time.
    if (passedMs >= 600_000) await setTimeout(200);
    await site.clock.advance(5000);
  }
  if (running.health) expect(running.health().state).toBe('fresh');
}

/** Lets time pass while a program keeps using the handle. */
async function use(site: Site, running: Running, forMs: number): Promise<void> {
  for (const endMs = site.clock.monotonicMs() + forMs; site.clock.monotonicMs() < endMs;) {
    await site.finish(site.sleep(20_000));
    await resultOf(site, running);
  }
}

function resultOf(site: Site, running: Running): Promise<unknown> {
  return site.finish(running.result()).catch(() => undefined);
}
