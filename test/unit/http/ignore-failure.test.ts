import { expect, test, vi } from 'vitest';
import { optionalRequest } from '../../../src/cluster/query-nodes.ts';
import {
  isBlocked,
  isRejection,
  readBeforeWrite,
  readForWarning,
  undefinedIf,
} from '../../../src/http/ignore-failure.ts';
import { VaultClient, VaultError, type VaultErrorCode } from '../../../src/index.ts';

const node = new VaultClient({ address: 'https://vault.test', transport: vi.fn() });
const route = 'GET /sys/health';
const codes: VaultErrorCode[] = [
  'PERMISSION_DENIED',
  'SEALED',
  'NETWORK',
  'TIMEOUT',
  'INVALID_INPUT',
  'ABORTED',
];
const errors = [...codes.map(code => new VaultError(code, code)), new TypeError('a bug')];

test.each<[string, string[], (send: () => Promise<never>) => Promise<unknown>]>([
  ['isBlocked', ['PERMISSION_DENIED'], send => send().catch(undefinedIf(isBlocked))],
  ['isRejection', ['PERMISSION_DENIED', 'SEALED'], send => send().catch(undefinedIf(isRejection))],
  [
    'optionalRequest',
    ['PERMISSION_DENIED', 'SEALED', 'NETWORK', 'TIMEOUT'],
    send => optionalRequest(node, send, undefined),
  ],
  [
    'readBeforeWrite',
    ['PERMISSION_DENIED', 'SEALED', 'NETWORK', 'INVALID_INPUT'],
    send => readBeforeWrite({}, send),
  ],
  ['readForWarning', [...codes, 'a bug'], send => readForWarning({ send }, { route })],
])('%s ignores %j, and rethrows any other error', async (_, expected, request) => {
  const ignored: string[] = [];
  for (const error of errors)
    await request(() => Promise.reject(error)).then(
      () => ignored.push(error.message),
      thrown => expect(thrown).toBe(error),
    );
  expect(ignored).toEqual(expected);
});

test.each([
  [undefined, 2000],
  [60_000, 2000],
  [500, 500],
])('with a timeout of %s, readForWarning makes one attempt of %i ms', async (given, timeoutMs) => {
  const send = vi.fn().mockResolvedValue({ body: { initialized: true } });
  expect(await readForWarning({ send }, { route, timeoutMs: given })).toEqual({ initialized: true });
  expect(send.mock.calls).toMatchObject([[{ route, timeoutMs, repeat: 'never' }]]);
});
