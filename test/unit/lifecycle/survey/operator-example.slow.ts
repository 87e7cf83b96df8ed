import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createFakeCluster } from '../../../../src/testing/index.ts';
import { operatorIn } from '../../../package/examples/run-operator.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../../servers/reaper.ts';
import { operate } from './operator-example.ts';

it('the example 07-operator runs every command on the fake and prints no secret', {
  timeout: 240_000,
}, async () => {
  await using cluster = createFakeCluster({ timing: { heartbeatMs: 100, electionMs: 100 } });
  await cluster.listen();
  const { rootToken: token, keys } = cluster.initAndUnseal();
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  await operate({
    folder,
    token,
    addresses: cluster.nodes.map(({ url }) => url),
    keys: keys.slice(0, 3),
    sealAll: () => cluster.nodes.map(({ id }) => cluster.restart(id)),
  });
});

it('the example 07-operator names a node that missed a rekey, and still unseals the other nodes', {
  timeout: 240_000,
}, async () => {
  await using cluster = createFakeCluster({ timing: { heartbeatMs: 100, electionMs: 100 } });
  await cluster.listen();
  const { rootToken: token, keys } = cluster.initAndUnseal();
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  const down = cluster.nodes.find(node => node !== cluster.leader())!;
  const addresses = [down, ...cluster.nodes.filter(node => node !== down)].map(({ url }) => url);
  const { run } = operatorIn(folder, { addresses, token });

  cluster.kill(down.id);
  expect(await run('rekey keys.json', { input: keys.slice(0, 3).join('\n') })).toMatchObject({
    code: 1,
    out: expect.stringMatching(new RegExp(`${down.url}.* may have missed the rekey`)),
  });

  for (const { id } of cluster.nodes) cluster.restart(id);
  const newShares: string[] = JSON.parse(readFileSync(join(folder, 'keys.json'), 'utf8')).keys;
  const { code, out } = await run('unseal', {
    input: `${newShares.slice(0, 3).join('\n')}\n`,
    keepsInputOpen: true,
  });
  expect([code, out.match(/(?<= )(un)?sealed$/gm)]).toEqual([1, ['sealed', 'unsealed', 'unsealed']]);
  expect(out).toContain(`Next steps:\n  ${down.url}`);
});
