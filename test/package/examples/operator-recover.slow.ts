import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fakeWithSecrets } from '../../unit/lifecycle/snapshot-reader/fake-with-secrets.ts';
import { snapshotOf } from '../../unit/lifecycle/snapshot-reader/random-tree.ts';
import { operatorIn } from './run-operator.ts';

it('the recover command of example 07-operator writes only with --write, prints no secret and leaves no file', async () => {
  const { fake, vault, shares } = await fakeWithSecrets();
  await vault.kv('secret').delete('app/mail');
  const file = await snapshotOf(vault);
  await using server = await fake.listen();
  const folder = mkdtempSync(join(tmpdir(), 'recover-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.snap'), file);
  writeFileSync(join(folder, 'cut.snap'), file.subarray(0, 3000));
  await vault.kv('secret').deleteMetadata('app/db');
  const operator = operatorIn(folder, { addresses: [server.url], token: fake.keys.root });
  const run = (words: string) =>
    operator.run(`recover ${words}`, { input: `${shares.join('\n')}\n`, env: { TMPDIR: folder } });

  expect(await run('cut.snap app/')).toMatchObject({
    code: 3,
    err: expect.stringContaining('ends too early'),
  });
  expect(await run('a.snap app/')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/secret\/app\/db +missing +write.*with --write/s),
  });
  expect(await vault.kv('secret').list('app')).toEqual(['mail']);
  expect(await run('a.snap app/ --write --json')).toMatchObject({ code: 0 });
  expect((await vault.kv('secret').get('app/db')).data).toEqual({ word: 'hunter2' });
  expect(await run('a.snap app/mail')).toMatchObject({
    code: 3,
    err: expect.stringContaining('--include-deleted'),
  });
  expect(await run('a.snap app/mail --include-deleted --write')).toMatchObject({ code: 0 });
  expect((await vault.kv('secret').get('app/mail')).data).toEqual({ word: 'hunter2' });
  expect(operator.printed()).not.toContain('undefined');
  for (const secret of ['hunter', fake.keys.root, ...shares])
    expect(operator.printed()).not.toContain(secret);
  expect(readdirSync(folder).sort()).toEqual(['a.snap', 'cut.snap', 'operator.mjs']);
});
