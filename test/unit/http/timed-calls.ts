import type { VaultClient } from '../../../src/index.ts';
import type { ScriptedCluster as Cluster } from './scripted-cluster.ts';

type Options = Parameters<VaultClient['read']>[2];
type Served = Promise<{ readonly data: { readonly node: string } }>;

interface Outcome {
  readonly result: string;
  readonly afterMs: number;
  readonly error?: Error;
}

export const read = (vault: VaultClient, options?: Options): Served =>
  vault.read<{ node: string }>('kv/a', {}, options);
export const write = (vault: VaultClient, options?: Options): Served =>
  vault.write<{ node: string }>('kv/a', {}, options);

/** Advances the clock until a call settles. Returns the node that served it, or its error code, and its duration. */
export async function outcome({ clock }: Cluster, call: Promise<unknown>): Promise<Outcome> {
  const startMs = clock.monotonicMs();
  let ended: Outcome | undefined;
  const end = (result: string, error?: Error) => {
    ended = { result, afterMs: clock.monotonicMs() - startMs, ...(error && { error }) };
  };
  call.then(
    value => end(Object(value).data?.node ?? 'ok'),
    error => end(error.code, error),
  );
  await clock.advanceUntil(() => ended !== undefined, 300_000, 250);
  return ended!;
}

export function deadline({ clock }: Cluster, ms: number): { signal: AbortSignal } {
  const controller = new AbortController();
  clock.schedule(ms, () => controller.abort(new DOMException('deadline', 'TimeoutError')));
  return { signal: controller.signal };
}
