import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { VaultError } from '../../src/core/errors.ts';
import { EnterpriseIndex } from '../../src/http/enterprise-index.ts';
import { fetchTransport } from '../../src/http/fetch-transport.ts';
import { type ListAnswer, listAll } from '../../src/http/list-all.ts';
import { type AskNode, NodeQuestions } from '../../src/http/node-questions.ts';
import { failure } from '../failure.ts';
import { VirtualClock } from '../virtual-clock.ts';
import { manualClock } from './manual-clock.ts';
import { scriptedTransport } from './scripted-transport.ts';

const address = 'http://127.0.0.1:8200';

it.each([
  [400, 'operation only available in root namespace', 'INVALID_REQUEST', "withNamespace('')"],
  [503, 'namespace is sealed', 'NAMESPACE_SEALED', 'unseal this namespace'],
  [400, 'Upgrading from non-versioned to versioned data', 'INVALID_REQUEST', 'needs a moment'],
  [472, 'secondary', 'NO_ACTIVE_NODE', 'does not serve requests'],
])('explains %i "%s"', async (status, words, code, advice) => {
  const transport = scriptedTransport({ status, body: { errors: [words] } });
  const error = await failure(
    new VaultClient({ address, transport, clock: manualClock() }).send({ route: 'GET /sys/mounts' }),
  );
  expect(error.code).toBe(code);
  expect(error.message).toContain(advice);
});

it.each([
  ['announces', () => new Response('{}', { headers: { 'content-length': '2000' } })],
  ['has', () => new Response(' '.repeat(2000))],
])('refuses an answer from fetch that %s too many bytes, and does not ask again', async (_, answer) => {
  const fetch = vi.fn(async () => answer());
  const vault = new VaultClient({ address, transport: fetchTransport(fetch) });
  await expect(vault.request('GET /sys/seal-status', { maxAnswerBytes: 1000 })).rejects.toThrow(
    'request less at once',
  );
  expect(fetch).toHaveBeenCalledOnce();
});

describe('a list under a pagination limit', () => {
  it.each([
    ['the next page', (query: object) => 'after' in query],
    ['the question about the limit', (query: object) => 'limit' in query],
  ])('is not returned in part when %s fails', async (_, fails) => {
    const list = listAll(async query => {
      if (query.limit === -1 || query.limit === 3) throw new VaultError('PERMISSION_DENIED', 'denied');
      if (fails(query)) throw new VaultError('SEALED', 'sealed');
      return { data: { keys: ['a', 'b'] } } as unknown as ListAnswer;
    });
    expect((await failure(list)).code).toBe('SEALED');
  });
});

it('does not wait for a question that a gateway drops, until it is answered again', async () => {
  const view = { is_self: true };
  const ask = vi
    .fn<AskNode>()
    .mockRejectedValueOnce(new VaultError('TIMEOUT', 'no answer'))
    .mockResolvedValue(view);
  const questions = new NodeQuestions(ask);
  await questions.leader(address);
  questions.served();
  expect(await Promise.all([questions.leader(address), questions.leader(address)])).toEqual([
    'unanswered',
    'unanswered',
  ]);
  expect(ask).toHaveBeenCalledTimes(2);
  await new Promise(setImmediate);
  expect(await questions.leader(address)).toBe(view);
});

it('remembers the highest readable index of Vault Enterprise for a minute', async () => {
  const clock = new VirtualClock();
  const index = new EnterpriseIndex(clock);
  const highest = btoa('v1:cluster:10:0:');
  for (const header of [highest, btoa('v1:cluster:9:0:'), '***']) index.wrote(address, header);
  expect(index.headers([address])).toEqual({ 'X-Vault-Index': highest });
  await clock.advance(60_001);
  expect(index.headers([address])).toBeUndefined();
});
