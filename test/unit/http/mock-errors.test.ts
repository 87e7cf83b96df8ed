/** The errors that the mocks of a ported test suite cause. */
import { expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { failure } from '../../support/failure.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from './scripted-transport.ts';

const mocked = (response: ScriptedResponse | Error) =>
  new VaultClient({
    address: 'http://vault.test',
    transport: scriptedTransport(async () => response),
    retry: { attempts: 1 },
  });

test('a KV v2 mock is told which field it lacks', async () => {
  const vault = mocked({ body: { data: { data: { user: 'app' } } } });
  const kv = vault.kv('secret');
  await expect(kv.get('a')).rejects.toThrow('"data.metadata" is missing');
  await expect(vault.secrets('secret').get('a')).rejects.toThrow('"data.metadata" is missing');
  await expect(kv.write('a', {})).rejects.toThrow('"data.version" is missing');
  await expect(kv.readMetadata('a')).rejects.toThrow('"data.versions" is missing');
});

test.each([
  ['nock', networkError('ERR_NOCK_NO_MATCH'), true],
  ['MockAgent', networkError('UND_MOCK_ERR_MOCK_NOT_MATCHED'), true],
  ['a stub without the route', { status: 404, body: { message: 'no route' } }, true],
  ['a server that is down', networkError('ECONNREFUSED'), false],
  ['a policy', { status: 403, body: { errors: ['permission denied'] } }, false],
])(
  'a list that fails at %s says how it was sent only if it is unmatched',
  async (_, response, isUnmatched) => {
    const vault = mocked(response);
    for (const list of [() => vault.list('secret/metadata'), () => vault.kv('secret').list()])
      expect((await failure(list())).message.includes('GET with the query "list=true"')).toBe(isUnmatched);
    expect((await failure(vault.read('secret/data/a'))).message).not.toContain('list=true');
  },
);
