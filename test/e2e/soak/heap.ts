import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import './no-optimizer.ts';

export interface HeapWatch {
  /** KiB per minute: the median slope between all pairs of samples, which is robust against outliers. */
  slope(): number;
  readonly samples: number;
  readonly lastMiB: number;
  stop(): void;
}

export interface HeapWatchOptions {
  readonly everyMs: number;
  /** No samples are taken before this, because loading and compiling code is not a leak. */
  readonly warmUpMs: number;
  /** Samples are taken only while this returns true, because work in flight is not retained memory. */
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

/** The Theil-Sen estimator. */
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
