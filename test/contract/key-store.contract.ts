import { beforeAll, describe, expect, it } from 'vitest';
import { vaultKeyStore } from '../../src/seal/stores/vault-key-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';

const share = (fill: number): Buffer => Buffer.alloc(33, fill);
const keysOf = (...fills: number[]) => ({
  keys: fills.map(fill => share(fill).toString('hex')),
  keys_base64: fills.map(fill => share(fill).toString('base64')),
  root_token: `canary-root-${fills[0]}`,
});

describe('vaultKeyStore', () => {
  let subject: ReadySubject;
  let mount: string;
  beforeAll(async () => {
    subject = await sharedNode();
    mount = unique('keys');
    await subject.root.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
    await subject.eventually('the engine is ready', () =>
      subject.root
        .kv(mount)
        .list()
        .then(() => true)
        .catch(() => false),
    );
  });

  it('is empty after prepare(), and then loads the key shares that it has saved', async () => {
    const store = vaultKeyStore(subject.root, mount, 'ops/cluster');
    expect(store.name).toBe(`${subject.root.nodes[0]} ${mount}/ops/cluster`);
    expect(await store.load()).toBeUndefined();
    await store.prepare();
    expect(await store.load()).toBeUndefined();
    await store.prepare(); // As after a run that stopped before it had keys.
    await store.save(keysOf(1, 2));
    expect(await store.load()).toEqual(keysOf(1, 2));
    await store.save(keysOf(1, 2)); // Saving the same keys again is idempotent.
    expect((await subject.root.kv(mount).read('ops/cluster')).metadata.version).toBe(3);
  });

  it('never overwrites key shares that are already stored, or an unrelated secret at its path', async () => {
    const store = vaultKeyStore(subject.root, mount, 'taken');
    await store.save(keysOf(3, 4));
    for (const call of [() => store.prepare(), () => store.save(keysOf(5, 6))]) {
      const error = await failure(call());
      expect(error.name).toBe('KeysExistError');
      expect(error.message).toContain('holds keys already');
    }
    expect(await store.load()).toEqual(keysOf(3, 4));

    await subject.root.kv(mount).write('other', { password: 'canary' });
    const other = vaultKeyStore(subject.root, mount, 'other');
    for (const call of [() => other.prepare(), () => other.save(keysOf(5, 6)), () => other.load()])
      expect((await failure(call())).message).toContain('does not hold the keys of a cluster');
    expect((await subject.root.kv(mount).read('other')).data).toEqual({ password: 'canary' });
  });

  it('lets only one of two concurrent save() calls succeed, and keeps the key shares of that call', async () => {
    const [one, other] = [1, 2].map(() => vaultKeyStore(subject.root, mount, 'race'));
    await Promise.all([one?.prepare(), other?.prepare()]);
    const outcomes = await Promise.allSettled([one?.save(keysOf(1, 2)), other?.save(keysOf(3, 4))]);
    expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    const winner = outcomes[0]?.status === 'fulfilled' ? keysOf(1, 2) : keysOf(3, 4);
    expect(await one?.load()).toEqual(winner);
  });

  it('throws in load() for deleted keys, and in prepare() for a path with delete_version_after', async () => {
    const store = vaultKeyStore(subject.root, mount, 'deleted');
    await store.save(keysOf(1, 2));
    await subject.root.kv(mount).delete('deleted');
    expect((await failure(store.load())).message).toContain('version 1 was deleted');
    await subject.root.kv(mount).undelete('deleted', [1]);
    expect(await store.load()).toEqual(keysOf(1, 2));

    await subject.root.kv(mount).writeMetadata('forgets', { delete_version_after: '1h' });
    const forgets = vaultKeyStore(subject.root, mount, 'forgets');
    const error = await failure(forgets.prepare());
    expect(error.message).toContain('set delete_version_after');
  });
});
