import { describe, expect, test, vi } from 'vitest';
import { probeTimeoutMs } from '../../../src/http/routing/probe.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type Step, scriptedTransport } from './scripted-transport.ts';

/** Caddy sends this for a path that it does not route. */
const empty = { headers: { server: 'Caddy' } };
const download = { headers: { ...empty.headers, 'content-length': '0', 'content-type': 'application/gzip' } };

function connect(transport: Transport, options?: Partial<VaultClientOptions>): VaultClient {
  const address = 'http://gateway:8200';
  return new VaultClient({ address, token: 'example', transport, clock: manualClock(), ...options });
}

describe('the check of whether a gateway has sent a response', () => {
  test("sends the client's headers, so that a gateway that requires them cannot fake a deletion", async () => {
    const transport = scriptedTransport(({ headers }) =>
      headers['X-Gateway-Key'] ? empty : { status: 401 },
    );
    const vault = connect(transport, { headers: { 'X-Gateway-Key': 'example' } });
    await expect(vault.delete('cubbyhole/a')).rejects.toMatchObject({ code: 'PROTOCOL' });
  });

  test.each([500, 600_000])('skips the queue, and has its own limits (timeoutMs: %i)', async timeoutMs => {
    const transport = scriptedTransport(empty);
    await expect(connect(transport, { timeoutMs }).write('cubbyhole/a')).rejects.toThrow();
    expect(transport.sent[1]).toMatchObject({
      path: '/v1/sys/seal-status',
      headers: { 'X-Vault-Request': 'true' },
      streams: false,
      skipsQueue: true,
      totalTimeoutMs: Math.min(timeoutMs, probeTimeoutMs),
      maxTextBytes: 2 ** 20,
    });
  });

  test('does not cancel a body that has been read', async () => {
    const stream = vi.fn();
    const vault = connect(async request => ({ ...(await scriptedTransport(empty)(request)), stream }));
    await expect(vault.delete('cubbyhole/a')).rejects.toMatchObject({ code: 'PROTOCOL' });
    expect(stream).not.toHaveBeenCalled();
  });

  test('leaves the response to the caller if the check fails', async () => {
    const vault = connect(scriptedTransport(empty, networkError('ECONNRESET')));
    await expect(vault.write('cubbyhole/a')).resolves.not.toThrow();
  });

  test('reports no success if the caller aborts it', async () => {
    const controller = new AbortController();
    const abort: Step = () => {
      controller.abort();
      return controller.signal.reason;
    };
    const deleting = connect(scriptedTransport(empty, abort)).write('cubbyhole/a', undefined, {
      signal: controller.signal,
    });
    await expect(deleting).rejects.toMatchObject({ code: 'ABORTED' });
  });

  test.each([
    ['the gateway', download, 1],
    ['Vault', { body: { sealed: false } }, 0],
  ])('cancels a download only if the gateway has sent it (sender: %s)', async (_, check, cancellations) => {
    const cancel = vi.fn();
    const scripted = scriptedTransport(download, check);
    const vault = connect(async request => ({
      ...(await scripted(request)),
      stream: () => new ReadableStream({ cancel }),
    }));
    await vault.raft.snapshot().catch(() => {});
    expect(scripted.sent[1]?.path).toBe('/v1/sys/seal-status');
    expect(cancel).toHaveBeenCalledTimes(cancellations);
  });
});
