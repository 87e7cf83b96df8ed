import { isDeepStrictEqual } from 'node:util';
import type ts from 'typescript';
import { assert, describe, expect, it, onTestFinished } from 'vitest';
import { isVaultError } from '../../../../src/index.ts';
import { failureOf } from '../../../support/failure.ts';
import { isGroup } from '../methods.ts';
import { allExports, fieldsOf, has, isClient } from '../signatures.ts';
import { type Cause, causes, usualNeeds } from './causes.ts';
import { handles, type Running } from './handles.ts';
import { procedures, Reported } from './procedures.ts';
import { Site } from './site.ts';

/** No cause of the table is an election or the loss of a node. */
const wrongAdvice =
  /\belect|quorum(?!-)|disaster|planRecovery|peers\.json|all nodes(?! are sealed)|lost node/i;

it('the table has a row for each export that takes a client or returns a handle', () => {
  const hasClient = (type: ts.Type, depth = 0): boolean =>
    isClient(type) ||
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
  expect(wanted).toEqual(expect.arrayContaining(['takeBackup', 'migrateSeal', 'followAuditLog']));
  expect(wanted.filter(name => !rows.includes(name))).toEqual([]);
});

describe.each(Object.entries(procedures))('%s', (_, { needs = usualNeeds, prepare, run }) => {
  let requests: number | undefined;
  async function countRequests(): Promise<number> {
    const site = await openSite();
    const prepared = await site.finish(prepare?.(site));
    await site.clock.advance(1000);
    let count = 0;
    site.beforeRequest = () => count++;
    await site.finish(run(site, {}, prepared));
    return count;
  }

  for (const [name, cause] of Object.entries(causes)) {
    const isAffected = needs.includes(cause.breaks);
    it(isAffected ? `names ${name}, and works without it` : `works in spite of ${name}`, async () => {
      const site = await openSite();
      const prepared = await site.finish(prepare?.(site));
      await site.clock.advance(1000);
      await site.finish(cause.begin(site));
      if (isAffected) {
        expectNamed(await site.finish(failureOf(run(site, {}, prepared))), cause, 'error');
        const call = { signal: site.deadline(3000) };
        expectNamed(await site.finish(failureOf(run(site, call, prepared))), cause, 'error at a deadline');
        await site.finish(cause.end(site));
      }
      await site.finish(run(site, {}, prepared));
    });

    it(`names ${name} that begins halfway, or completes`, async () => {
      requests ??= await countRequests();
      const site = await openSite();
      const prepared = await site.finish(prepare?.(site));
      await site.clock.advance(1000);
      let left = Math.floor(requests * Number(process.env['FR'] ?? 0.5));
      site.beforeRequest = () => left-- === 0 && cause.begin(site);
      const error = await site.finish(failureOf(run(site, {}, prepared)));
      if (isAffected && error !== undefined) expectNamed(error, cause, 'error');
      else expect(error).toBeUndefined();
    });
  }
});

describe.each(Object.entries(handles))('a running %s', (_, { needs = usualNeeds, polls, start }) => {
  for (const [name, cause] of Object.entries(causes)) {
    const isAffected = needs.includes(cause.breaks);
    it(isAffected ? `reports ${name}, and recovers` : `works in spite of ${name}`, async () => {
      const site = await openSite();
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
        if (running.health) expect.soft(running.health().state).not.toBe('fresh');
        if (polls) {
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
});

async function openSite(): Promise<Site> {
  const site = new Site((process.env['FL'] as never) ?? 'openbao-2.7');
  await site.issueToken();
  await site.clock.advance(15_000);
  return site;
}

function expectText(text: string, { named }: Cause, what: string): void {
  expect.soft(named.test(text), `${what} must name the cause: ${text}`).toBe(true);
  expect.soft(wrongAdvice.exec(text)?.[0], `${what} must not blame something else: ${text}`).toBeUndefined();
}

/** The message must name the cause, and the failed request must be the error itself or among its causes. */
function expectNamed(error: unknown, cause: Cause, what: string): void {
  assert(error instanceof Error, 'it must fail');
  expectText(error.message, cause, what);
  if (error instanceof Reported || !['network', 'token', 'capability'].includes(cause.breaks)) return;
  // The `cause` of an abort is the reason of the signal.
  if (isVaultError(error, 'ABORTED')) return;
  const isKept = (link: unknown): boolean =>
    link instanceof Error && (('route' in link && cause.named.test(link.message)) || isKept(link.cause));
  expect.soft(isKept(error), `${what} must keep its cause: ${error.message}`).toBe(true);
}

async function expectWorking(site: Site, running: Running, when: string): Promise<void> {
  await use(site, running, 20_000);
  const before = await resultOf(site, running);
  await site.finish(running.provoke?.());
  const [virtualMs, realMs] = [site.clock.monotonicMs() + 600_000, performance.now() + 2000];
  for (
    let now = before;
    now === undefined || isDeepStrictEqual(now, before);
    now = await resultOf(site, running)
  ) {
    assert(site.clock.monotonicMs() < virtualMs || performance.now() < realMs, `it must work ${when}`);
    await site.clock.advance(site.clock.monotonicMs() < virtualMs ? 5000 : 0);
  }
  if (running.health) expect(running.health().state).toBe('fresh');
}

async function use(site: Site, running: Running, forMs: number): Promise<void> {
  for (let ms = 0; ms < forMs; ms += 20_000) {
    await site.finish(site.sleep(20_000));
    await resultOf(site, running);
  }
}

function resultOf(site: Site, running: Running): Promise<unknown> {
  return site.finish(running.result()).catch(() => undefined);
}

function textOf(value: unknown): string {
  return JSON.stringify(value, (key, part) =>
    key === 'at' ? undefined : part instanceof Error ? part.message : part,
  );
}
