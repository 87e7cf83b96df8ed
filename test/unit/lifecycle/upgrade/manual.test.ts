import { expect, it } from 'vitest';
import { openSession } from '../../../../src/index.ts';
import { runProgram } from '../../../interop/libraries/manual-reader.ts';
import { oldFake } from './old-fake.ts';

it.each([
  ['upgrade', 'systemctl', /^ssh (node\d)\.internal .*openbao=2\.7\.2/],
  ['kubernetes', 'OnDelete', /^kubectl -n vault delete pod (node\d)$/],
])('the script of docs/%s.md upgrades a cluster', async (page, words, restarts) => {
  const { fake, keys, store, plan, connect, states } = await oldFake();
  const urls = new Map(fake.nodes.map(({ id, url }) => [`http://${id}.internal:8200`, url]));
  const vault = connect(request => fake.transport({ ...request, origin: urls.get(request.origin) ?? '' }));
  await using session = await openSession(vault.withNodes([...urls.keys()]), plan.admin);
  const run = async (program: string, args: readonly string[]) => {
    const id = restarts.exec([program, ...args].join(' '))?.[1];
    if (id !== undefined) fake.restart(id, { flavor: 'openbao-2.7' });
    return { stdout: 'OnDelete' };
  };
  const argv = ['node', 'upgrade.js', '2.7.2', '--apply'];
  await runProgram(page, words, {
    given: { session, shares: keys, store, run, process: { argv } },
    edits: [
      // The page names a newer version than the fake has.
      ...(page === 'upgrade' ? [[/const to = .*/, "const to = '2.7.2';"] as const] : []),
      [/const run = .*/, ''],
      [/backupFolder\('backups'\)/, 'store'],
    ],
    typed: [() => [...keys]],
  });
  expect(await states()).toEqual(['2.7.2', '2.7.2', '2.7.2']);
});
