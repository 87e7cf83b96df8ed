/**
 * Installs and uses the packed package as users do, in new projects outside the checkout.
 *
 *   npm run test:install                       every case; `chromium` needs that browser on the PATH
 *   npm run test:install -- bun jest-pnpm      these cases
 *   npm run test:install -- --quick            the cases for every change
 *
 * `--tarball FILE` tests that file instead of packing. `--keep` leaves the projects on the disk. `--serial` runs
 * one case at a time instead of two.
 */
import { appendFileSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { matrix, quick } from './matrix.ts';
import { pack, root } from './pack.ts';
import { Project } from './project.ts';
import { startRealServer } from './real-server.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    quick: { type: 'boolean' },
    serial: { type: 'boolean' },
    keep: { type: 'boolean' },
    tarball: { type: 'string' },
  },
});
const known = Object.keys(matrix);
const chosen = new Set([...(values.quick ? quick : []), ...positionals]);
const names = chosen.size > 0 ? [...chosen] : known;
const unknown = names.find(name => !known.includes(name));
if (unknown !== undefined) {
  console.error(`no case is called '${unknown}'; there are: ${known.join(', ')}`);
  process.exit(2);
}

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'install-matrix-')));
if (values.keep) console.log(`projects are in ${folder}`);
else process.once('exit', () => rmSync(folder, { recursive: true, force: true }));

const tarball = values.tarball === undefined ? await pack(folder) : resolve(values.tarball);
await using server = await startRealServer();
const env = { TARBALL: tarball, CHECKOUT: root, SERVER: server.settings };
const failures: string[] = [];
const waiting = names.values();

async function work(): Promise<void> {
  for (const name of waiting) {
    const started = performance.now();
    try {
      await matrix[name]!(new Project(join(folder, name), env));
      console.log(`ok ${name} (${((performance.now() - started) / 1000).toFixed(1)} s)`);
    } catch (error) {
      failures.push(`install: ${name}`);
      console.log(`FAILED ${name}\n${String(error).replaceAll(/^/gm, '    ')}`);
    }
  }
}
await Promise.all(values.serial ? [work()] : [work(), work()]);

const totals = { passed: names.length - failures.length, failed: failures.length, failures, passedLater: [] };
const totalsFile = process.env['VAULT_LIFECYCLE_TOTALS'];
if (totalsFile !== undefined) appendFileSync(totalsFile, `${JSON.stringify(totals)}\n`);
console.log(`install: ${totals.passed} passed, ${totals.failed} failed`);
process.exitCode = failures.length === 0 ? 0 : 1;
