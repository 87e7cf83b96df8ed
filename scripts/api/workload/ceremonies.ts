import type { Recorder } from '../recorder.ts';

/** Completes rekeys, with and without verification, and root token generations. Returns the new unseal keys. */
export async function exerciseCeremonies(
  recorder: Recorder,
  first: readonly string[],
): Promise<readonly string[]> {
  const { read, write, delete: remove } = recorder.at('sys');
  let keys = first;
  for (const path of ['rekey', 'rotate/root']) {
    for (const require_verification of [false, true]) {
      await write(`${path}/init`, { secret_shares: 2, secret_threshold: 2, require_verification });
      // Vault 2.0 has not cancelled the workload's earlier rekey, which is completed instead.
      const { nonce } = await read(`${path}/init`);
      for (const key of keys) {
        const result = (await write(`${path}/update`, { key, nonce })) as { keys?: readonly string[] };
        keys = result.keys ?? keys;
      }
      if (!require_verification) continue;
      await remove(`${path}/verify`);
      const verification = await read(`${path}/verify`);
      for (const key of keys) await write(`${path}/verify`, { key, nonce: verification['nonce'] });
    }
  }
  for (const path of ['generate-root', 'generate-root-token']) {
    const { nonce } = await write(`${path}/attempt`);
    for (const key of keys) await write(`${path}/update`, { key, nonce });
  }
  return keys;
}
