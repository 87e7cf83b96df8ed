// Reads audit logs beside jq with the same filter: npx tsx bench/audit-log.ts [megabytes ...]; default 200 and 2000.
// Needs jq and bash. Goals: at least twice as fast as jq, and memory that does not grow with the log.
import { spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VaultClient } from '../src/client.ts';
import { createFakeVault } from '../src/testing/index.ts';
import type { Measured } from './audit-log-program.ts';
import { runPlain } from './run-plain.ts';

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [200, 2000];
if (!sizes.every(size => size > 0)) throw new Error('sizes must be megabytes above 0');
const filter = 'select(.request.path == "secret/data/pay" and .type == "request") | .request.id';

/** The lines of 500 requests, of which the filter finds one. */
async function sampleLines(): Promise<string> {
  const fake = createFakeVault({
    rootToken: 'root',
    audit: [{ type: 'file', path: 'file', options: { file_path: 'audit.log' } }],
  });
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
  await root.sys.policies.write('app', 'path "secret/*" { capabilities = ["create", "read"] }');
  await root.kv('secret').write('pay', { card: '1' });
  const kv = root.withToken((await root.auth.token.create({ policies: ['app'] })).client_token).kv('secret');
  fake.audit.clear();
  for (let n = 0; n < 499; n++)
    await (n < 50 ? kv.write(`app/${n}`, { user: `u${n}`, password: `p${n}` }) : kv.get(`app/${n % 50}`));
  await kv.get('pay');
  return `${fake.audit.lines().join('\n')}\n`;
}

function runJq(file: string): Measured {
  const script = 'TIMEFORMAT="%R %U %S"; time jq -r "$0" "$1"';
  const env = { PATH: process.env['PATH'] };
  const { status, stdout, stderr } = spawnSync('bash', ['--norc', '-c', script, filter, file], {
    encoding: 'utf8',
    env,
    maxBuffer: 1 << 28,
  });
  if (status !== 0) throw new Error(`jq failed: ${stderr}`);
  const [seconds = 0, user = 0, system = 0] = stderr.split(' ').map(Number);
  return { seconds, cpuSeconds: user + system, found: createHash('sha256').update(stdout).digest('hex') };
}

const folder = mkdtempSync(join(tmpdir(), 'bench-'));
try {
  const [file, sample] = [join(folder, 'audit.log'), await sampleLines()];
  const rows = [];
  let written = 0;
  for (const megabytes of sizes.toSorted((a, b) => a - b)) {
    for (; written < megabytes * 1e6; written += sample.length)
      appendFileSync(file, sample.replaceAll(/"id":"[0-9a-f]{8}/g, `"id":"${randomUUID().slice(0, 8)}`));
    const jq = runJq(file);
    // The last two only compare, and one size is enough for that.
    const ways: string[] = [
      'jq',
      'readAuditLog',
      ...(rows.length === 0 ? ['auditAlerts', 'JSON.parse'] : []),
    ];
    for (const way of ways) {
      const run = way === 'jq' ? jq : await runPlain<Measured>('audit-log-program.ts', [way, file]);
      if (run.found !== jq.found) throw new Error(`${way} found other requests than jq`);
      rows.push({
        megabytes,
        way,
        seconds: run.seconds.toFixed(2),
        'times jq': (jq.seconds / run.seconds).toFixed(2),
        'processor s': run.cpuSeconds.toFixed(2),
        'times jq, by processor': (jq.cpuSeconds / run.cpuSeconds).toFixed(2),
        'peak MB': run.peakMegabytes ?? '',
      });
    }
  }
  console.table(rows);
} finally {
  rmSync(folder, { recursive: true });
}
