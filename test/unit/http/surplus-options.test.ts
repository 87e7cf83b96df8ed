import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { allowWarnings } from '../../support/process-warnings.ts';

allowWarnings(/"colour" has no effect/);

const fake = createFakeVault();
const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });

it.each<[string, object, unknown[]]>([
  ['kv', vault, ['secret']],
  ['kv1', vault, ['cubbyhole']],
  ['secrets', vault, ['secret']],
  ['send', vault, [{ route: 'GET /sys/mounts' }]],
  ['get', vault.kv('secret'), ['app', {}]],
  ['read', vault.kv('secret'), ['app', {}]],
  ['read', vault.kv1('cubbyhole'), ['app', {}]],
  ['get', vault.secrets('secret'), ['app', {}]],
])(
  '%s() rejects wrapTtl in an extra argument beyond its parameters, but only warns of unknown keys there (case %#)',
  async (name, owner, given) => {
    await vault.kv('secret').write('app', { a: 1 });
    await vault.kv1('cubbyhole').write('app', { a: 1 });
    const call = async (surplus: object) => Reflect.get(owner, name).call(owner, ...given, surplus);
    await expect(call({ wrapTtl: '1m' })).rejects.toMatchObject({ where: 'last argument.wrapTtl' });
    await expect(call({ colour: 'blue' })).resolves.toBeDefined();
  },
);
