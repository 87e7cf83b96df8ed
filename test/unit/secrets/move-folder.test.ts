import { expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { moveFolder, readFolder } from '../../../src/secrets/index.ts';
import { heavyUnless } from '../../support/heavy-tag.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

const move = { from: { mount: 'kv', path: 'a' }, to: { mount: 'kv', path: 'b' } };
const names = ['x', 'y/z'];

async function fill(root: VaultClient, version: string, all = names): Promise<void> {
  await root.sys.mounts.enable('kv', { type: 'kv', options: { version } });
  for (const name of all) await root.secrets('kv').write(`a/${name}`, { name });
}

for (const [version, purge] of [
  ['1', false],
  ['2', false],
  ['2', true],
] as const)
  it(
    `moveFolder in KV v${version} (purge: ${purge}) interrupted at any request loses nothing, and a rerun completes it`,
    heavyUnless(purge),
    async () => {
      for (const applied of [false, true]) {
        let cut = 0;
        for (let finished = false; !finished; cut++) {
          let sent = 0;
          const { root, vault } = hookedFake(
            async (_, send) => {
              const number = sent++;
              if (number < cut) return await send();
              if (number === cut && applied) await send();
              throw new Error('connection lost');
            },
            { retry: { attempts: 1 } },
          );
          await fill(root, version);
          const error = await moveFolder(vault, { ...move, purge }).then(
            () => undefined,
            error => error,
          );
          finished = error === undefined;
          const remaining = (await Array.fromAsync(readFolder(root, 'kv', 'a'))).map(({ path }) => path);
          if (error?.left)
            expect(error.left.map(({ path }: { path: string }) => path)).toEqual(
              expect.arrayContaining(remaining),
            );
          else expect(remaining).toHaveLength(finished ? 0 : names.length);
          await moveFolder(root, { ...move, purge });
          expect(await Array.fromAsync(readFolder(root, 'kv'))).toMatchObject(
            names.map(name => ({ path: `b/${name}`, data: { name } })),
          );
        }
        expect(cut).toBeGreaterThan(15);
      }
    },
  );

it('moveFolder keeps the source secret if the target acknowledges a write that it did not store', async () => {
  const { fake, root } = hookedFake();
  await fill(root, '1');
  fake.faults.on({ method: 'POST', path: 'kv/b/x' }).respond(204);
  await expect(moveFolder(root, move)).rejects.toMatchObject({ left: [{ path: 'a/x' }] });
  expect(await root.kv1('kv').read('a/x')).toEqual({ name: 'x' });
});

it('an aborted moveFolder reports how many secrets remain', async () => {
  const { root } = hookedFake();
  await fill(root, '2', ['x', 'y', 'z']);
  const stop = new AbortController();
  const moving = moveFolder(root, {
    ...move,
    concurrency: 1,
    signal: stop.signal,
    onProgress: ({ done }) => done === 1 && stop.abort(),
  });
  await expect(moving).rejects.toMatchObject({
    code: 'ABORTED',
    message: expect.stringMatching(
      /^moveFolder: 1 done, 2 left \(1 ABORTED, 1 not-tried\); see "left", then run it again. The first failure was: .*aborted by the caller/,
    ),
  });
});

it('moveFolder to another cluster reaches its concurrency limit, and does not exceed it', async () => {
  let [running, most] = [0, 0];
  const { root, vault } = hookedFake(async (_, send) => {
    most = Math.max(most, ++running);
    await new Promise(setImmediate);
    return await send().finally(() => running--);
  });
  const other = hookedFake().root;
  await fill(
    root,
    '1',
    [...'abcdefghij'].map(name => `${name}/x`),
  );
  await moveFolder(vault, { ...move, to: { vault: other, mount: 'secret', path: 'b' }, concurrency: 3 });
  expect([most, (await other.kv('secret').list('b')).length]).toEqual([3, 10]);
});
