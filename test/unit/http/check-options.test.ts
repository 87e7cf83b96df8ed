import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { removeNode } from '../../../src/lifecycle/index.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { scriptedTransport } from './scripted-transport.ts';

allowWarnings(/"(?:requestId|cases|dry_run)" has no effect/);

function open() {
  const transport = scriptedTransport({ body: { data: { version: 1, options: { version: '2' } } } });
  return { vault: new VaultClient({ address: 'http://node1:8200', transport }), sent: transport.sent };
}

type Call = (vault: VaultClient, options: never) => Promise<unknown>;

const calls: [Call, string[]][] = [
  [
    (vault, options) => vault.kv('secret').deleteMetadata('app', options),
    ['dry_run', 'dry-run', 'DRYRUN', 'plan_only'],
  ],
  [(vault, options) => vault.kv('secret').write('app', {}, options), ['CAS', 'Cas', '-cas']],
  [(vault, options) => vault.kv('secret').get('app', options), ['Version', 'wrap-ttl']],
  [(vault, options) => vault.kv('secret').delete('app', options), ['Versions', 'VERSION']],
  [(vault, options) => vault.read('secret/data/app', {}, options), ['WrapTTL', 'WRAP_TTL']],
  [(vault, fields) => vault.read('secret/data/app', fields), ['wrap-ttl']],
  [(vault, fields) => vault.delete('secret/metadata/app', fields), ['planOnly', 'dry_run', 'cas']],
  [(vault, options) => removeNode(vault, 'node2', options), ['dry_run', 'PlanOnly']],
];

it.each(calls.flatMap(([call, keys]) => keys.map(key => [key, call] as const)))(
  'the unsupported option %s throws INVALID_INPUT before the request is sent (case %#)',
  async (key, call) => {
    const { vault, sent } = open();
    await expect(call(vault, { [key]: 1 } as never)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      where: expect.stringContaining(key),
    });
    expect(sent.filter(({ path }) => !path.includes('/ui/mounts/'))).toEqual([]);
  },
);

it('the error for a misspelt option gives the correct spelling', async () => {
  const writing = open()
    .vault.kv('secret')
    .write('app', {}, { CAS: 0 } as never);
  await expect(writing).rejects.toThrow('CAS: has no effect; the option is called "cas"');
});

it('the check for unsupported options allows unrelated keys, dry_run: false, and request data named dry_run or wrap_ttl', async () => {
  const { vault, sent } = open();
  await vault
    .kv('secret')
    .write('app', { dry_run: true }, { requestId: 7, cases: 1, dry_run: false } as never);
  await vault.write('plugin/sync', { dry_run: true, wrap_ttl: '1m' });
  await vault.send({ route: 'DELETE /plugin/sync', query: { dry_run: true } });
  expect(sent.map(({ method }) => method)).toEqual(['GET', 'POST', 'POST', 'DELETE']);
});
