import { inspect } from 'node:util';
import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { Secret } from '../../../src/core/secret.ts';
import type { HeadersFunction } from '../../../src/http/request/dynamic-headers.ts';
import type { CallOptions } from '../../../src/http/request/route.ts';
import { failure } from '../../support/failure.ts';
import { manualClock } from './manual-clock.ts';
import { type Step, scriptedTransport } from './scripted-transport.ts';

it.each([
  ['must be a plain object', new Headers({ 'x-gateway': 'key' })],
  ['would wrap every response', { 'X-Vault-Wrap-TTL': '5m' }],
])('the VaultClient constructor rejects invalid headers with the message "%s"', (message, headers) => {
  expect(() => new VaultClient({ address: 'http://127.0.0.1:8200', headers: headers as never })).toThrow(
    message,
  );
});

describe('a function as "headers"', () => {
  const open = (headers: HeadersFunction, ...steps: Step[]) => {
    const transport = scriptedTransport(...steps, { body: { data: {} } });
    const events: unknown[] = [];
    const onEvent = (event: unknown) => events.push(event);
    const vault = new VaultClient({
      address: 'http://node:8200',
      headers,
      transport,
      onEvent,
      clock: manualClock(),
    });
    return { vault, events, sent: transport.sent };
  };

  it.each([
    ['an object', (value: string) => ({ gate: value })],
    ['a promise with a Secret', async (value: string) => ({ gate: new Secret(value) })],
    ['Headers', (value: string) => new Headers({ gate: value })],
  ])('may return %s, and is called for every attempt and probe', async (_, headersWith) => {
    let calls = 0;
    const { vault, sent } = open(
      () => headersWith(`v${++calls}`),
      { body: { version: '2.7.2' } },
      { status: 502 },
    );
    await vault.withNamespace('team').read('kv/a');
    expect(sent.map(({ path, headers }) => `${path} ${headers['gate']}`)).toEqual([
      '/v1/sys/health?standbyok=true v2',
      '/v1/kv/a v1',
      '/v1/kv/a v3',
    ]);
  });

  it.each([
    { status: 401, body: 'CANARY has expired' },
    { status: 400, body: { errors: ['bad CANARY'], warnings: ['id=CANARY'] } },
  ])('has its values redacted from a $status response, whatever their names', async response => {
    const { vault, events } = open(() => ({ gate: 'id=CANARY' }), response);
    expect(inspect([await failure(vault.read('kv/a')), events], { depth: 9 })).not.toContain('CANARY');
  });

  it('is retried if it throws, and its error is the cause', async () => {
    const headers = vi.fn().mockRejectedValue(new Error('the provider is down'));
    const { vault, sent } = open(headers);
    const error = await failure(vault.write('kv/a'));
    expect(error).toMatchObject({
      code: 'NETWORK',
      unsent: true,
      message: expect.stringContaining('"headers"'),
    });
    expect(inspect(error)).toContain('the provider is down');
    headers.mockRejectedValueOnce(new Error('still down')).mockResolvedValue({});
    await vault.write('kv/a');
    expect(sent).toHaveLength(1);
  });

  it.each<[string, () => CallOptions]>([
    ['TIMEOUT', () => ({ timeoutMs: 1 })],
    ['ABORTED', () => ({ signal: AbortSignal.timeout(1) })],
  ])('that hangs ends with %s', async (code, options) => {
    const { vault } = open(() => new Promise(() => {}));
    await expect(vault.write('kv/a', {}, options())).rejects.toMatchObject({ code, unsent: true });
  });

  it.each([undefined, 'Bearer a', { 'X-Vault-Token': 'a' }, { gate: 'a\n' }])(
    'must not return %j',
    async value => {
      const { vault, sent } = open(() => value as never);
      await expect(vault.read('kv/a')).rejects.toMatchObject({ code: 'INVALID_INPUT' });
      expect(sent).toEqual([]);
    },
  );
});
