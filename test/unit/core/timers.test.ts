import { expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { refTimer, startTimer, stopTimer, unrefTimer } from '../../../src/core/timers.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import { createFakeVault } from '../../support/fakes.ts';

test("a timer of Node keeps the process alive unless it is unref'd", () => {
  const timer = startTimer(() => {}, 1000) as NodeJS.Timeout;
  onTestFinished(() => stopTimer(timer));
  expect(unrefTimer(timer).hasRef()).toBe(false);
  refTimer(timer);
  expect(timer.hasRef()).toBe(true);
});

test('where timers are numbers, reads from the fake work and add no intervals', async () => {
  const real = { setTimeout, setInterval };
  const interval = vi.fn((work: () => void, ms: number) => Number(real.setInterval(work, ms)));
  vi.stubGlobal('setTimeout', (work: () => void, ms: number) => Number(real.setTimeout(work, ms)));
  vi.stubGlobal('setInterval', interval);
  onTestFinished(() => {
    vi.unstubAllGlobals();
    for (const { value } of interval.mock.results) clearInterval(value);
  });
  const fake = createFakeVault({ rootToken: 'root' });
  fake.seed({ kv: { 'secret/app': { colour: 'blue' } } });
  const { url, close } = await fake.listen();
  onTestFinished(() => close());
  const vault = new VaultClient({ address: url, token: 'root', transport: nodeTransport() });
  for (let read = 0; read < 5; read++)
    expect((await vault.kv('secret').get('app')).data).toEqual({ colour: 'blue' });
  // The client and the fake each have one, which closes idle connections.
  expect(interval.mock.calls.length).toBeLessThanOrEqual(2);
});
