import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import './no-optimizer.ts';

export interface HeapWatch {
  /** Kibibytes a minute: the median of the slopes between all pairs of samples, which single ones do not sway. */
  slope(): number;
  readonly samples: number;
  readonly lastMiB: number;
  stop(): void;
}

export interface HeapWatchOptions {
  readonly everyMs: number;
  /** Not measured before: what a program loads and compiles on its way is not what it loses. */
  readonly warmUpMs: number;
  /** Only measured while this is so: what is under way at one moment is not what is kept. */
  readonly quiet: () => boolean;
}

interface Sample {
  readonly minutes: number;
  readonly kib: number;
}

/** Measures the heap every few seconds, each time after a collection. */
export function watchHeap({ everyMs, warmUpMs, quiet }: HeapWatchOptions): HeapWatch {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const samples: Sample[] = [];
  const startMs = performance.now();
  const measure = (): void => {
    const atMs = performance.now() - startMs;
    if (atMs < warmUpMs || !quiet()) return;
    collect();
    collect(); // what the first one finalized
    samples.push({ minutes: atMs / 60_000, kib: process.memoryUsage().heapUsed / 1024 });
  };
  const timer = setInterval(measure, everyMs);
  return {
    slope: () => medianSlope(samples),
    get samples() {
      return samples.length;
    },
    get lastMiB() {
      return (samples.at(-1)?.kib ?? 0) / 1024;
    },
    stop: () => clearInterval(timer),
  };
}

/** After Theil and Sen. */
function medianSlope(samples: readonly Sample[]): number {
  const slopes: number[] = [];
  for (const [index, { minutes, kib }] of samples.entries()) {
    for (const later of samples.slice(index + 1)) {
      slopes.push((later.kib - kib) / (later.minutes - minutes));
    }
  }
  slopes.sort((one, other) => one - other);
  return slopes[slopes.length >> 1] ?? 0;
}
