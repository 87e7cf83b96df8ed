/**
 * Runs the functional tests inside Debian's python3-castellan against the launcher and the real servers, and prints
 * how many pass.
 *
 *   npx tsx test/interop/suites/castellan.ts [fake-bao fake-vault openbao-2.7.2 openbao-2.6.2 vault-1.21.4]
 *
 * Downloads the Debian packages with apt-get into a temporary folder and unpacks them there; nothing is installed.
 * Where there is no apt-get with these packages it says that it did not run, and why.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compareWithReal, kindsFrom, type ServerKind, startServerUnderTest } from './server-under-test.ts';

const module_ = 'castellan.tests.functional.key_manager.test_vault_key_manager';
const packages = ['python3-castellan', 'python3-testtools', 'python3-oslotest', 'python3-testscenarios'];
const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));

try {
  const archives = join(folder, 'archives');
  const missing = download(archives);
  if (missing === undefined) await runAll(archives);
  else console.log(`castellan's tests did NOT run: ${missing}`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

/** Downloads the packages. Returns an error message if that fails. */
function download(archives: string): string | undefined {
  mkdirSync(join(archives, 'partial'), { recursive: true });
  const options = ['-y', '-qq', '--no-install-recommends', '--download-only'];
  const places = ['-o', `Dir::Cache::archives=${archives}`, '-o', 'Debug::NoLocking=1'];
  const { error, status, stderr } = spawnSync('apt-get', ['install', ...options, ...places, ...packages], {
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  });
  if (error !== undefined) return error.message;
  return status === 0 ? undefined : stderr.trim();
}

async function runAll(archives: string): Promise<void> {
  const unpacked = join(folder, 'root');
  for (const name of readdirSync(archives).filter(file => file.endsWith('.deb'))) {
    execFileSync('dpkg', ['-x', join(archives, name), unpacked]);
  }
  const results = new Map<ServerKind, readonly string[]>();
  for (const kind of kindsFrom(process.argv.slice(2))) {
    await using server = await startServerUnderTest(kind, false);
    const result = spawnSync('/usr/bin/python3', ['-m', 'testtools.run', module_], {
      cwd: folder,
      encoding: 'utf8',
      env: {
        ...process.env,
        PYTHONPATH: join(unpacked, 'usr/lib/python3/dist-packages'),
        VAULT_TEST_URL: server.url,
        VAULT_TEST_ROOT_TOKEN: server.rootToken,
      },
    });
    const text = result.stdout + result.stderr;
    const total = Number(/^Ran (\d+) tests?/m.exec(text)?.[1] ?? 0);
    const failures = Number(/failures=(\d+)/.exec(text)?.[1] ?? 0);
    const skipped = Number(/skip(?:s|ped)=(\d+)/.exec(text)?.[1] ?? 0);
    console.log(
      `${kind}: ${total - failures - skipped} of ${total}${skipped > 0 ? `, ${skipped} skipped` : ''}`,
    );
    const failed = [...text.matchAll(/^(?:FAIL|ERROR): (.*)$/gm)].map(([, name]) => name as string);
    for (const name of failed) console.log(`  failed: ${name}`);
    if (total === 0) throw new Error(`no test ran:\n${text.slice(-2000)}`);
    results.set(kind, failed);
  }
  compareWithReal(results);
}
