import { expect, it } from 'vitest';
import type { ClusterKeys } from '../../../../../src/lifecycle/index.ts';
import { type KubernetesKeyStoreOptions, kubernetesKeyStore } from '../../../../../src/node/keys/index.ts';
import { failure } from '../../../../support/failure.ts';

/** An empty namespace of an API server. */
export interface Namespace {
  /** The options of an account that has only these verbs on secrets. */
  allowing(...verbs: string[]): Promise<KubernetesKeyStoreOptions>;
  /** Creates the secret `keys`, as somebody else would. */
  create(data: Readonly<Record<string, string>>): Promise<unknown>;
}

export function keysOf(fill: number): ClusterKeys {
  const shares = [fill, fill + 100].map(byte => Buffer.alloc(33, byte));
  return {
    keys: shares.map(share => share.toString('hex')),
    keys_base64: shares.map(share => share.toString('base64')),
    root_token: `canary-${fill}`,
  };
}

const mark = {
  seal: 'shamir',
  shares: 2,
  threshold: 2,
  generation: 'ea0a4c3e-00000000',
  addresses: ['https://vault-0:8200'],
};

/** Runs unchanged on a real API server and on its stand-in. */
export function keyStoreSuite(newNamespace: () => Promise<Namespace>): void {
  const storeIn = async (namespace: Namespace, ...verbs: string[]) =>
    kubernetesKeyStore('keys', await namespace.allowing(...verbs));

  it('kubernetesKeyStore stores nothing in prepare(), persists keys and their metadata, and rejects different keys', async () => {
    const store = await storeIn(await newNamespace(), 'get', 'create', 'patch');
    await store.prepare();
    await store.saveMark?.(mark);
    expect([await store.load(), await store.loadMark?.()]).toEqual([undefined, undefined]);
    await store.save(keysOf(1));
    await store.saveMark?.(mark);
    await store.save(keysOf(1));
    expect((await failure(store.prepare())).name).toBe('KeysExistError');
    expect((await failure(store.save(keysOf(2)))).name).toBe('KeysExistError');
    expect([await store.load(), await store.loadMark?.()]).toEqual([keysOf(1), mark]);
  });

  it('exactly one of several concurrent save() calls of kubernetesKeyStore succeeds', async () => {
    const options = await (await newNamespace()).allowing('get', 'create');
    const stores = Array.from({ length: 4 }, () => kubernetesKeyStore('keys', options));
    await Promise.all(stores.map(store => store.prepare()));
    const outcomes = await Promise.all(
      stores.map((store, at) =>
        store.save(keysOf(at)).then(
          () => 'saved',
          error => error.name,
        ),
      ),
    );
    expect(outcomes.toSorted()).toEqual(['KeysExistError', 'KeysExistError', 'KeysExistError', 'saved']);
    expect(await stores[0]?.load()).toEqual(keysOf(outcomes.indexOf('saved')));
  });

  it.each(['there', 'missing'])('kubernetesKeyStore throws on a 403 (the keys are %s)', async state => {
    const namespace = await newNamespace();
    if (state === 'there') await (await storeIn(namespace, 'get', 'create')).save(keysOf(1));
    const store = await storeIn(namespace, 'create');
    for (const method of ['load', 'loadMark', 'prepare'] as const)
      await expect(store[method]?.()).rejects.toMatchObject({ code: 'PERMISSION_DENIED', status: 403 });
  });

  it('kubernetesKeyStore prepare() detects a missing "create" permission', async () => {
    await expect((await storeIn(await newNamespace(), 'get')).prepare()).rejects.toThrow(
      'must allow "create"',
    );
  });

  it('kubernetesKeyStore throws CREDENTIALS_REJECTED if the API server rejects its token, and does not show the token', async () => {
    const options = await (await newNamespace()).allowing('get');
    const error = await failure(kubernetesKeyStore('keys', { ...options, token: 'canary' }).load());
    expect(error.code).toBe('CREDENTIALS_REJECTED');
    expect(JSON.stringify(error)).not.toContain('canary');
  });

  it('the error for an untrusted API server names "tls.ca"', async () => {
    const options = await (await newNamespace()).allowing('get');
    const error = await failure(kubernetesKeyStore('keys', { ...options, tls: undefined }).load());
    expect(error).toMatchObject({ retryable: false, message: expect.stringContaining('"tls.ca"') });
  });

  it.each([
    ['has no entry "keys.json"', { password: btoa('canary') }],
    ['is cut off', { 'keys.json': btoa('{"root_token":"canary') }],
  ])('kubernetesKeyStore rejects a Secret that %s', async (problem, data) => {
    const namespace = await newNamespace();
    await namespace.create(data);
    const store = await storeIn(namespace, 'get', 'create');
    for (const call of [store.load, store.prepare, () => store.save(keysOf(1))]) {
      const { message } = await failure(call());
      expect(message).toContain(problem);
      expect(message).not.toContain('canary');
    }
  });

  it('kubernetesKeyStore reads a Secret created from the output of "operator init" on Windows', async () => {
    const namespace = await newNamespace();
    const { keys_base64: unseal_keys_b64, root_token } = keysOf(1);
    const file = Buffer.from(`\ufeff${JSON.stringify({ unseal_keys_b64, root_token })}\r\n`);
    await namespace.create({ 'keys.json': file.toString('base64') });
    expect(await (await storeIn(namespace, 'get')).load()).toEqual(keysOf(1));
  });
}
