import { AsyncResource } from 'node:async_hooks';
import { PausingClock } from '../pausing-clock.ts';
import type { Build } from './builds.ts';
import type { Costs } from './costs.ts';
import type { History, Incident } from './history.ts';
import { Meter } from './meter.ts';
import { Server } from './server.ts';
import { startService } from './service.ts';

export interface Outcome {
  readonly costs: Costs;
  readonly timeline: readonly string[];
}

/** Like Node's timers, these keep the async context in which they were set. */
class ProcessClock extends PausingClock {
  override schedule(delayMs: number, callback: () => void): () => void {
    const resource = new AsyncResource('timer');
    return super.schedule(delayMs, () => resource.runInAsyncScope(callback));
  }
}

/**
 * The service runs this many jobs in each TTL of its token, and its credential is checked ten times as often. A round
 * number would put checks on the very moment of each rotation.
 */
const jobsPerTtl = 11.137;

/** Plays a history on virtual time, and goes on for one to three TTLs after its last incident has begun. */
export async function play(build: Build, history: History): Promise<Outcome> {
  const server = new Server(history);
  await server.setUp();
  const clock = new ProcessClock(server.fake);
  const meter = new Meter(server.fake, history);
  const { costs, gateway } = meter;
  const vault = new build.core.VaultClient({
    address: server.fake.url,
    transport: request => meter.send(request),
    headers: gateway.headers,
    clock,
    // The first numbers stagger renewals. Later ones scale backoff, which a constant near 0 would turn off.
    random: () => (clock.monotonicMs() === 0 ? history.jitter : 1 - (1 - history.jitter) / 3),
  });
  const service = await gateway.inJob(() => startService(build, history, server, vault));

  const ttlMs = history.tokenTtl * 1000;
  const begin = incidentsOf(server, clock, meter);
  const stepMs = Math.round(ttlMs / jobsPerTtl / 10);
  let step = 0;
  async function runFor(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= stepMs) {
      await clock.advance(stepMs);
      if (!service.isAlive()) costs.deadMs += stepMs;
      if (++step % 10 > 0) continue;
      // A call that never ends has failed too.
      costs.failedCalls++;
      gateway.inJob(service.call).then(
        () => costs.failedCalls--,
        error => meter.note(`a call fails: ${error.code ?? error.message}`),
      );
    }
  }

  for (const { type, afterMs, lengthMs } of history.incidents) {
    await runFor(afterMs);
    meter.note(`== ${type}`);
    await begin[type](lengthMs);
  }
  await runFor(Math.max(ttlMs, Math.min(3 * ttlMs, 6 * 3_600_000)));
  await clock.advance(60_000);
  meter.measureMargins();
  const outcome = { costs: { ...costs, rotations: server.rotations }, timeline: meter.timeline };
  await Promise.all([service.close(), clock.advance(60_000)]);
  await server.fake[Symbol.asyncDispose]();
  gateway.close();
  return outcome;
}

function incidentsOf(
  server: Server,
  clock: PausingClock,
  meter: Meter,
): Record<Incident['type'], (lengthMs: number) => unknown> {
  const directory = { outages: 0, password: 'first' };
  const updateDirectory = () => server.setDirectory(directory.outages > 0 ? undefined : directory.password);
  const outageOf = (system: { outages: number }) => (lengthMs: number) => {
    system.outages++;
    updateDirectory();
    clock.schedule(lengthMs, () => {
      meter.note('== the outage ends');
      system.outages--;
      updateDirectory();
    });
  };
  const setClock = (byMs: number) => {
    clock.aheadMs += byMs;
  };
  return {
    'Vault outage': outageOf(meter),
    'gateway outage': outageOf(meter.gateway),
    'directory outage': outageOf(directory),
    'password change'() {
      directory.password = 'second';
      updateDirectory();
    },
    'shorter TTLs': () => server.scaleTtls(0.5),
    'longer TTLs': () => server.scaleTtls(2),
    'manual rotation': () => server.rotate(),
    'token revocation': () => server.revokeTokens(),
    suspend: lengthMs => clock.suspend(lengthMs),
    freeze: lengthMs => clock.freeze(lengthMs),
    'clock step forward': setClock,
    'clock step back': lengthMs => setClock(-lengthMs),
  };
}
