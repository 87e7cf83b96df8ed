/**
 * Runs the packed package on Windows' Node under Wine, against real servers. It needs Wine 10 and age.
 *
 *   npm run test:wine                 every test
 *   npm run test:wine -- reader       the tests whose title contains this text
 *
 * `--tarball FILE` tests that file instead of packing.
 */
import { resolve } from 'node:path';
import { test } from 'node:test';
import { parseArgs } from 'node:util';
import { createDoomedFolder } from '../../servers/reaper.ts';
import { pack } from '../install/pack.ts';
import { backups } from './cases/backups.ts';
import { ciJob } from './cases/ci-job.ts';
import { environment } from './cases/environment.ts';
import { keys } from './cases/keys.ts';
import { readers } from './cases/readers.ts';
import { readme } from './cases/readme.ts';
import { startServer } from './server.ts';
import { Wine } from './wine.ts';
import { WineProject } from './wine-project.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { tarball: { type: 'string' } },
});
const filter = positionals.join(' ');
const cases = Object.entries({ ...readme, ...keys, ...backups, ...environment, ...ciJob, ...readers }).filter(
  ([title]) => title.includes(filter),
);
if (cases.length === 0) throw new Error(`no test has '${filter}' in its title`);

// By default a signal skips the exit listeners, which stop Wine.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

const folder = createDoomedFolder();
const wine = await Wine.create(folder);
const tarball = values.tarball === undefined ? await pack(folder) : resolve(values.tarball);
await using server = await startServer();

for (const [index, [title, run]] of cases.entries()) {
  await test(`wine: ${title}`, async () => {
    const project = new WineProject(wine, `app-${index}`, tarball);
    await project.install();
    await run(project, server);
  });
}
