import { expect, it } from 'vitest';
import { moveFolder } from '../../../src/secrets/index.ts';
import { failureOf } from '../../support/failure.ts';
import { openCluster } from '../seal/open-cluster.ts';

it('moveFolder with purge: true keeps a version that is written to the source just after the source was deleted', async () => {
  const { vault } = openCluster(send => async request => {
    const response = await send(request);
    if (request.path === '/v1/kv/delete/old/app') await vault.kv('kv').write('old/app', { a: 2 });
    return response;
  });
  await vault.sys.mounts.enable('kv', { type: 'kv', options: { version: '2' } });
  await vault.kv('kv').write('old/app', { a: 1 });
  const move = { from: { mount: 'kv', path: 'old' }, to: { mount: 'kv', path: 'new' }, purge: true };
  await failureOf(moveFolder(vault, move));
  expect((await vault.kv('kv').get('old/app')).data).toEqual({ a: 2 });
});
