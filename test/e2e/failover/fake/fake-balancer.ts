import type { Clock } from '../../../../src/core/clock.ts';
import { sleep } from '../../../../src/core/wait.ts';
import {
  provablyUnsent,
  type Transport,
  type TransportResponse,
  TransportTimeout,
  transportErrorCode,
} from '../../../../src/http/transport.ts';
import { documentedConfig } from '../../../interop/libraries/start-proxies.ts';
import { responseOf } from './response-of.ts';

/** The settings of the manual's HAProxy configuration that decide how it reacts to a failure. */
const config = documentedConfig('haproxy');
const checkEveryMs = setting(/ inter (\d+)s/) * 1000;
const fall = setting(/ fall (\d+)/);
const rise = setting(/ rise (\d+)/);
const connectTimeoutMs = setting(/timeout connect (\d+)s/) * 1000;
const serverTimeoutMs = setting(/timeout server (\d+)s/) * 1000;
const closesWhenDown = config.includes('on-marked-down shutdown-sessions');

/** HAProxy's default for `retries`. */
const connectRetries = 3;

function setting(pattern: RegExp): number {
  const [, value] = pattern.exec(config) ?? [];
  if (value === undefined) throw new Error(`the HAProxy configuration in docs/failover.md has no ${pattern}`);
  return Number(value);
}

interface BackEnd {
  readonly origin: string;
  isUp: boolean;
  /** Each function aborts one request in flight. */
  readonly sessions: Set<() => void>;
}

/** Behaves like HAProxy in `mode http`: round robin over the nodes that have passed their health checks. */
export function fakeBalancer(
  clock: Clock,
  network: Transport,
  origins: readonly string[],
  healthPath: string,
): Transport {
  const backEnds = origins.map((origin): BackEnd => ({ origin, isUp: true, sessions: new Set() }));
  let turn = 0;

  const check = async (backEnd: BackEnd, streak: number): Promise<void> => {
    const request = { method: 'GET', origin: backEnd.origin, path: healthPath, headers: {} };
    const passed = await network({ ...request, timeoutMs: checkEveryMs }).then(
      ({ status }) => status < 400,
      () => false,
    );
    const disagreeing = passed === backEnd.isUp ? 0 : streak + 1;
    const flips = disagreeing >= (passed ? rise : fall);
    if (flips) backEnd.isUp = passed;
    if (flips && !passed && closesWhenDown) for (const end of backEnd.sessions) end();
    clock.schedule(checkEveryMs, () => void check(backEnd, flips ? 0 : disagreeing));
  };
  for (const [index, backEnd] of backEnds.entries())
    clock.schedule((index * checkEveryMs) / backEnds.length, () => void check(backEnd, 0));

  return async request => {
    let unreachable: BackEnd | undefined;
    for (let retries = 0; retries <= connectRetries; retries++) {
      const up = backEnds.filter(({ isUp }) => isUp);
      const others = up.filter(backEnd => backEnd !== unreachable);
      const backEnd = others[turn++ % others.length] ?? up[0];
      if (backEnd === undefined) break;
      // HAProxy waits before it connects to the same server again.
      if (backEnd === unreachable) await sleep(clock, 1000);
      const session = new AbortController();
      const end = (): void => session.abort();
      request.signal?.throwIfAborted();
      request.signal?.addEventListener('abort', end);
      backEnd.sessions.add(end);
      const connectByMs = clock.monotonicMs() + connectTimeoutMs;
      try {
        return await network({
          ...request,
          origin: backEnd.origin,
          signal: session.signal,
          timeoutMs: serverTimeoutMs,
          onStall(abandon, isUnsent) {
            if (isUnsent?.() && clock.monotonicMs() >= connectByMs)
              abandon(new TransportTimeout(connectTimeoutMs, true));
          },
        });
      } catch (error) {
        if (provablyUnsent(error)) unreachable = backEnd;
        else if (transportErrorCode(error) === 'TRANSPORT_TIMEOUT')
          return errorPage(504, 'Gateway Time-out', "The server didn't respond in time.");
        else return errorPage(502, 'Bad Gateway', 'The server returned an invalid or incomplete response.');
      } finally {
        request.signal?.removeEventListener('abort', end);
        backEnd.sessions.delete(end);
      }
    }
    return errorPage(503, 'Service Unavailable', 'No server is available to handle this request.');
  };
}

function errorPage(status: number, title: string, text: string): TransportResponse {
  const headers = { 'cache-control': 'no-cache', 'content-type': 'text/html' };
  return responseOf(status, headers, `<html><body><h1>${status} ${title}</h1>\n${text}\n</body></html>\n`);
}
