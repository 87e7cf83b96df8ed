import { expect, it } from 'vitest';
import { isBackground } from '../../../src/core/background.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

it('the shared KV version lookup is sent as a background request, which does not keep the process alive', async () => {
  const lookups: boolean[] = [];
  const { root, vault } = hookedFake((request, send) => {
    if (request.path.includes('/ui/mounts/')) lookups.push(isBackground(request.signal));
    return send();
  });
  await root.kv('secret').write('app', { n: 1 });
  expect([(await vault.secrets('secret').get('app')).data, lookups]).toEqual([{ n: 1 }, [true]]);
});
