import { expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { transit } from '../../../src/engines/transit/index.ts';
import { moveFolder, readFolder, watchSecret } from '../../../src/secrets/index.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

const timeout = 600_000;

describeOnServers('bulk operations', flavor => {
  it('transit encrypts and decrypts 100,000 values with at most 2,000 in memory', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const vault = new VaultClient({
      address: cluster.first.address,
      token: (await initAndUnseal(cluster)).rootToken,
    });
    await vault.sys.mounts.enable('transit', { type: 'transit' });
    let [taken, right, held] = [0, 0, 0];
    function* values() {
      while (taken < 100_000) yield `value ${taken++}`;
    }
    async function* ciphertexts() {
      for await (const { value } of transit(vault).encryptMany('k', values())) yield value;
    }
    for await (const { value } of transit(vault).decryptMany('k', ciphertexts())) {
      if (Buffer.from(value).toString() === `value ${right}`) right++;
      held = Math.max(held, taken - right);
    }
    expect(right).toBe(100_000);
    expect(held).toBeLessThanOrEqual(2000);
  });

  it('moveFolder resumes after the server is killed, and watchSecret reports the last moved secret once', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id });
    const { rootToken, keys } = await initAndUnseal(cluster);
    const options = { address: cluster.first.address, token: rootToken };
    const [vault, impatient] = [
      new VaultClient(options),
      new VaultClient({ ...options, retry: { attempts: 1 } }),
    ];
    await vault.sys.mounts.enable('kv', { type: 'kv-v2' });
    const names = Array.from({ length: 200 }, (_, at) => `${at % 10}/${at}`).sort();
    for (const name of names) await vault.kv('kv').write(`a/${name}`, { name });
    const [onChange, onError] = [vi.fn(), vi.fn()];
    const watch = await watchSecret(impatient, {
      mount: 'kv',
      path: `b/${names.at(-1)}`,
      onChange,
      intervalMs: 200,
      onError,
    });
    onTestFinished(watch.close);

    const move = { from: { mount: 'kv', path: 'a' }, to: { mount: 'kv', path: 'b' }, purge: true };
    let killed: Promise<void> | undefined;
    const onProgress = ({ done }: { done: number }) => {
      if (done === 50) killed = cluster.first.kill();
    };
    await expect(moveFolder(impatient, { ...move, onProgress })).rejects.toMatchObject({
      code: 'NOT_CONVERGED',
    });
    await killed;
    await vi.waitFor(() => expect(onError).toHaveBeenCalled(), 60_000);
    await cluster.first.start();
    for (const key of keys) await vault.sys.unseal({ key });
    await moveFolder(vault, move);
    expect(await Array.fromAsync(readFolder(vault, 'kv'))).toMatchObject(
      names.map(name => ({ path: `b/${name}`, data: { name } })),
    );
    await vi.waitFor(() => expect(onChange).toHaveBeenCalledOnce(), 60_000);
  });
});
