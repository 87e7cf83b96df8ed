import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { isBackground } from '../../../src/core/background.ts';
import { eventCauses } from '../../../src/core/event-cause.ts';
import { stringifyJson } from '../../../src/core/json.ts';
import { priorityOf } from '../../../src/core/priority.ts';
import { transit } from '../../../src/engines/index.ts';
import {
  InvalidInputError,
  isVaultError,
  NotFoundError,
  ResponseError,
  SealedError,
  Secret,
  VaultClient,
  VaultError,
} from '../../../src/index.ts';
import { bootstrapCluster, recoverSecrets, takeBackup, unsealNode } from '../../../src/lifecycle/index.ts';
import { keyFile } from '../../../src/node/index.ts';
import { Kv2 } from '../../../src/secrets/kv/kv2.ts';
import { failure } from '../../support/failure.ts';
import { createFakeCluster, createFakeVault } from '../../support/fakes.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { packageCopy } from '../../support/package-copy.ts';
import { MemoryStore } from '../lifecycle/memory-store.ts';
import { snapshotOf } from '../lifecycle/snapshot-reader/random-tree.ts';

const other = await packageCopy<
  typeof import('../../../src/index.ts') &
    typeof import('../../../src/lifecycle/index.ts') &
    typeof import('../../../src/node/keys/key-file.ts') &
    typeof import('../../../src/core/priority.ts') &
    typeof import('../../../src/core/event-cause.ts')
>('index.ts', 'lifecycle/index.ts', 'node/keys/key-file.ts', 'core/priority.ts', 'core/event-cause.ts');

function start(Client = VaultClient) {
  const fake = createFakeVault({ storage: 'raft' });
  const options = {
    address: fake.url,
    transport: fake.transport,
    token: fake.keys.root,
    clock: movingClock(fake),
  };
  return { fake, options, vault: new Client(options) };
}

async function keysPath(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'copies-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return join(folder, 'keys.json');
}

class Masked extends other.Secret {
  override toJSON(): string {
    return '***';
  }
}

describe.each<[string, (text: string) => Secret]>([
  ['another copy', text => new other.Secret(text)],
  ['a subclass in another copy', text => new Masked(text)],
])('a Secret of %s', (_, secret) => {
  test('is sent as its value in a token, a header, a body and a transit input', async () => {
    const { fake, options } = start();
    fake.seed({ mounts: { transit: 'transit' } });
    const headers = new Set<unknown>();
    const vault = new VaultClient({
      ...options,
      token: secret(fake.keys.root),
      headers: { 'X-Gateway': secret('gate') },
      transport(request) {
        headers.add(request.headers['X-Gateway']);
        return fake.transport(request);
      },
    });
    await vault.kv('secret').write('app', { one: secret('a'), nested: [{ two: secret('b') }] });
    expect((await vault.kv('secret').get('app')).data).toEqual({ one: 'a', nested: [{ two: 'b' }] });
    const ciphertext = await transit(vault).encrypt('key', secret('c'));
    expect(await transit(vault).decryptText('key', ciphertext)).toBe('c');
    expect([...headers]).toEqual(['gate']);
  });

  test('is sent as its value if a toJSON method returns it', () => {
    expect(stringifyJson({ a: { toJSON: () => secret('b') } })).toBe('{"a":"b"}');
  });

  test('is redacted from an error that echoes it', async () => {
    const { fake, vault } = start();
    fake.faults.on({ path: 'any' }).respond(400, { errors: ['cannot parse canary-value'] });
    const { message } = await failure(vault.write('any', { name: secret('canary-value') }));
    expect(message).toContain('cannot parse');
    expect(message).not.toContain('canary-value');
  });

  test('unseals a node as a key share', async () => {
    const { fake, vault } = start();
    await vault.sys.seal();
    await unsealNode(vault, fake.keys.unseal.map(secret));
    expect((await vault.sys.sealStatus()).sealed).toBe(false);
  });

  test("is used as its value by the fake's seed and respond", async () => {
    const { fake, vault } = start();
    fake.seed({ kv: { 'secret/app': { password: secret('a') } } });
    expect((await vault.kv('secret').get('app')).data).toEqual({ password: 'a' });
    fake.faults.on({ path: 'any' }).respond(200, { password: secret('b') });
    expect((await vault.send({ route: 'GET /any' })).body).toEqual({ password: 'b' });
  });

  test('is stored as its value by keyFile', async () => {
    const store = await keyFile(await keysPath());
    await store.save({ root_token: secret('root') } as never);
    expect(await store.load()).toEqual({ root_token: 'root' });
  });
});

describe('instanceof', () => {
  test('matches an error of another copy by its class and base classes only', async () => {
    const error = await failure(start(other.VaultClient).vault.kv('secret').get('missing'));
    expect(error.constructor.name).not.toBe(NotFoundError.name);
    const classes = [VaultError, ResponseError, NotFoundError, SealedError, InvalidInputError];
    expect(classes.filter(type => error instanceof type)).toEqual(classes.slice(0, 3));
    expect(isVaultError(error, 'NOT_FOUND')).toBe(true);
    expect(other.isVaultError(new VaultError('NETWORK', 'x'), 'NETWORK')).toBe(true);
  });

  test("matches only its own instances for a program's subclass", () => {
    class Mine extends InvalidInputError {}
    class Sibling extends InvalidInputError {}
    const errors = [Mine, Sibling, InvalidInputError, other.InvalidInputError].map(
      Type => new Type('a', 'b'),
    );
    expect(errors.map(error => error instanceof Mine)).toEqual([true, false, false, false]);
    expect(errors[0]).toBeInstanceOf(other.InvalidInputError);
    const secrets = [Masked, Secret, other.Secret].map(Type => new Type('a'));
    expect(secrets.map(secret => secret instanceof Masked)).toEqual([true, false, false]);
  });

  const json =
    '{"reveal":"a","toJSON":"[secret]","vaultBrand":"Secret","__proto__":{"constructor":{"vaultBrand":"Secret"}}}';
  test.each<[string, unknown]>([
    ['null', null],
    ['the placeholder as a string', '[secret]'],
    ['an object without a prototype', Object.create(null)],
    ['JSON that imitates the brand', JSON.parse(json)],
    ['such JSON after a merge has set its prototype', Object.assign({}, JSON.parse(json))],
    ["another library's object with reveal()", { reveal: () => 'a', toJSON: () => 'b' }],
    ['an object with reveal() and a field named toJSON', { reveal: () => 'a', toJSON: 1 }],
  ])('does not match %s', (_, value) => {
    expect([value instanceof Secret, value instanceof VaultError]).toEqual([false, false]);
    expect(stringifyJson({ value })).toBe(JSON.stringify({ value }));
  });
});

test('a signal of another copy keeps its priority, and stays in the background', () => {
  const { signal } = other.priorityController('renewal');
  expect([priorityOf(signal), isBackground(signal)]).toEqual(['renewal', true]);
});

test("the cause of another copy's event is found, but not by inspecting globalThis", () => {
  const event = {};
  other.eventCauses.set(event, 'canary-value');
  expect(eventCauses.get(event)).toBe('canary-value');
  const registry = Reflect.get(globalThis, Symbol.for('@org/vault-lifecycle/state'));
  expect(registry).toBeDefined();
  expect(inspect(registry, { showHidden: true, getters: true, depth: 9 })).not.toContain('canary-value');
});

test('a KV handle reuses the version lookup of a client from another copy', async () => {
  const { fake, vault } = start(other.VaultClient);
  await vault.kv('secret').write('app', { a: 'b' });
  await new Kv2(vault.withReads('leader'), 'secret').write('app', { a: 'c' });
  expect(fake.requests.match({ path: 'sys/internal/ui/mounts/secret' })).toHaveLength(1);
});

test('recoverSecrets reads a snapshot that another copy opened', async () => {
  const { fake, vault } = start();
  await vault.kv('secret').write('app', { a: 'b' });
  await using backup = await other.openSnapshot(await snapshotOf(vault), { shares: fake.keys.unseal });
  await vault.kv('secret').deleteMetadata('app');
  await recoverSecrets(vault, backup, { mount: 'secret', path: 'app' });
  expect((await vault.kv('secret').get('app')).data).toEqual({ a: 'b' });
});

test('backups that two copies start in the same second get different names', async () => {
  const { options } = start();
  const vault = new VaultClient({ ...options, clock: { ...options.clock, nowMs: () => 0 } });
  const store = new MemoryStore();
  const [first, second] = await Promise.all([takeBackup(vault, store), other.takeBackup(vault, store)]);
  expect(first.snapshot).not.toBe(second.snapshot);
});

test('bootstrapCluster saves to a key store of another copy, and unseals from it', async () => {
  const fake = createFakeCluster({ nodes: 1 });
  const address = fake.nodes[0]!.url;
  const vault = new VaultClient({ address, transport: fake.transport, clock: movingClock(fake) });
  const keyStore = await other.keyFile(await keysPath());
  const plan = {
    init: { secret_shares: 3, secret_threshold: 2 },
    keyStore,
  };
  await bootstrapCluster([{ id: 'node1', vault }], plan);
  await vault.withToken((await keyStore.load())?.root_token).sys.seal();
  await bootstrapCluster([{ id: 'node1', vault }], plan);
  expect((await vault.sys.sealStatus()).sealed).toBe(false);
});
