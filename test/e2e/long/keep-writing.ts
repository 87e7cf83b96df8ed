import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { isVaultError } from '../../../src/core/errors.ts';
import type { Kv2 } from '../../../src/secrets/kv/kv2.ts';
import { waitUntil } from '../../servers/index.ts';

export interface Writer extends AsyncDisposable {
  /** Waits until a write that begins after this call is acknowledged. */
  untilAcknowledged(): Promise<void>;
  /** Stops, and reads every acknowledged write back. */
  expectNothingLost(): Promise<void>;
}

/** Writes a new secret five times a second, and remembers which writes were acknowledged. */
export function keepWriting(kv: Kv2): Writer {
  const folder = randomUUID();
  const acknowledged: number[] = [];
  const failures: string[] = [];
  let stopped = false;
  let number = 0;
  const writing = (async () => {
    for (; !stopped; number++) {
      await kv.write(`${folder}/${number}`, { number }).then(
        () => acknowledged.push(number),
        error => failures.push(isVaultError(error) ? error.code : 'untyped'),
      );
      await sleep(200);
    }
  })();
  const stop = async (): Promise<void> => {
    stopped = true;
    await writing;
  };
  const untilAcknowledged = async (): Promise<void> => {
    const begun = number;
    await waitUntil('a write is acknowledged', async () => (acknowledged.at(-1) ?? -1) > begun, {
      timeoutMs: 120_000,
    });
  };
  return {
    untilAcknowledged,
    async expectNothingLost() {
      await untilAcknowledged();
      await stop();
      expect(failures).not.toContain('untyped');
      for (const written of acknowledged)
        expect(await kv.read(`${folder}/${written}`)).toMatchObject({ data: { number: written } });
      console.info(
        `${acknowledged.length} acknowledged writes read back; failed writes: ${failures.join(' ') || 'none'}`,
      );
    },
    [Symbol.asyncDispose]: stop,
  };
}
