import type { Fake } from '../api/fake.ts';
import type { ServerOptions } from './server-options.ts';

/**
 * `-dev-latency`: how many milliseconds each writing request waits. Real storage waits at each of its writes. The wait
 * is the middle of every range that `-dev-latency-jitter` allows.
 */
export function slowDown(fake: Pick<Fake, 'faults'>, { dev, flags }: ServerOptions): void {
  const latency = Number(flags.get('dev-latency') ?? 0);
  if (dev && latency > 0) fake.faults.storage('slow', latency);
}
