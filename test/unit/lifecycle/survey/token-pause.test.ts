import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../../src/core/clock.ts';
import { findRootTokens, surveyCluster } from '../../../../src/lifecycle/index.ts';
import { type UnsealedCluster, unsealedCluster } from '../../../support/fake-cluster.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';

afterEach(() => void vi.restoreAllMocks());

async function withSecondRootToken(): Promise<UnsealedCluster> {
  const cluster = unsealedCluster({ nodes: 1 });
  await cluster.vault.auth.token.create({ policies: ['root'] });
  return cluster;
}

function stopSignalTimeouts(): void {
  vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal);
}

function stopAtomicWaits(): void {
  vi.spyOn(Object(Atomics), 'waitAsync').mockReturnValue(undefined);
}

/** Returns a clock that alone ends the pause, however slow this machine is. */
function onlyClock(): VirtualClock {
  stopSignalTimeouts();
  stopAtomicWaits();
  return new VirtualClock();
}

function useFakeTimers(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
}

it.each([
  ['Atomics.waitAsync', stopAtomicWaits],
  ['AbortSignal.timeout', stopSignalTimeouts],
])('findRootTokens finishes under fake timers that nobody advances, and that include %s', async (_, stop) => {
  const { connect } = await withSecondRootToken();
  useFakeTimers();
  stop();
  expect(await findRootTokens(connect({ clock: systemClock }))).toHaveLength(1);
});

it('findRootTokens can be aborted during its pause', async () => {
  const { connect } = await withSecondRootToken();
  const [clock, controller] = [onlyClock(), new AbortController()];
  const search = findRootTokens(connect({ clock }), { signal: controller.signal });
  while (clock.timers === 0) await clock.settle();
  controller.abort();
  await expect(search).rejects.toMatchObject({ code: 'ABORTED' });
});

it('a survey pauses for the tokens of all namespaces at the same time', async () => {
  const { vault, connect } = unsealedCluster({ nodes: 1 });
  for (const name of ['a', 'b', 'c']) {
    await vault.write(`sys/namespaces/${name}`);
    await vault.withNamespace(name).auth.token.create({ policies: ['default'] });
  }
  const clock = onlyClock();
  const survey = surveyCluster(connect({ clock }), { lookUpTokens: true, timeoutMs: 100_000 });
  await vi.waitFor(() => expect(clock.timers).toBe(4), { timeout: 60_000 });
  await clock.advance(1000);
  expect((await survey).settings.value?.namespaces).toMatchObject(
    ['a/', 'b/', 'c/'].map(path => ({ path, value: { tokens: [] } })),
  );
});

it.each([
  [
    'looks up tokens after half of a short time limit',
    (clock: VirtualClock) => clock.advance(400),
    { value: { isRoot: true } },
  ],
  [
    'reports a gap if its time is up during the pause',
    () => vi.advanceTimersByTime(800),
    { unseen: { code: 'TIMEOUT' } },
  ],
])('a survey %s', async (_, passTime, token) => {
  const { connect } = unsealedCluster({ nodes: 1 });
  useFakeTimers();
  const clock = onlyClock();
  const survey = surveyCluster(connect({ clock }), { lookUpTokens: true, timeoutMs: 800 });
  while (clock.timers === 0) await clock.settle();
  await passTime(clock);
  expect((await survey).settings.value?.tokens).toMatchObject([token]);
});
