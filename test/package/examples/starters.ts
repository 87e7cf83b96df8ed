/**
 * Copies each project of `examples/` out of the repository, runs `npm install` and `npm test` with the packed package,
 * and checks its types.
 *
 *   npx tsx test/package/examples/starters.ts [NAME...]
 *     --tarball FILE       use this package; by default `npm pack` builds one
 *     --otelcol FILE       also send the OpenTelemetry example's data to this collector binary
 *     --kubeconform FILE   also check the manifests with this binary
 *     --schemas PATTERN    its -schema-location, for machines without internet
 *     --released           run the projects of the last release
 *     --keep               keep the copies
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { extractReleasedExamples } from '../../compat/git-history.ts';
import { run } from '../../servers/run-command.ts';
import { pack } from '../install/pack.ts';
import { examples as today } from './starter-folders.ts';

const text = { type: 'string' } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    released: { type: 'boolean' },
    tarball: text,
    otelcol: text,
    kubeconform: text,
    schemas: text,
    keep: { type: 'boolean' },
  },
});
const scratch = mkdtempSync(join(tmpdir(), 'starters-'));
process.once('exit', () => values.keep || rmSync(scratch, { recursive: true }));
if (values.keep) console.log(`the copies are in ${scratch}`);

const examples = values.released ? join(scratch, 'examples') : today;
if (values.released) extractReleasedExamples(scratch);
const starters = readdirSync(examples).filter(name => existsSync(join(examples, name, 'package.json')));
const unknown = positionals.filter(name => !starters.includes(name));
if (unknown.length > 0) throw new Error(`no example ${unknown.join(', ')}; there are ${starters.join(', ')}`);

const env = { NEXT_TELEMETRY_DISABLED: '1', npm_config_audit: 'false', npm_config_update_notifier: 'false' };

async function must(cwd: string, command: string, ...args: string[]): Promise<string> {
  const { code, output } = await run(command, args, { cwd, env });
  if (code !== 0) throw new Error(`${command} ${args.join(' ')}\n${output}`);
  return output;
}

/** Returns what else was checked, or was not. */
async function check(name: string, tarball: string): Promise<string> {
  const folder = join(scratch, name);
  cpSync(join(examples, name), folder, { recursive: true });
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  manifest.dependencies['@org/vault-lifecycle'] = `file:${tarball}`;
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  await must(folder, 'npm', 'install');
  await must(folder, 'npm', 'test');
  await must(folder, 'npm', 'run', '--if-present', 'typecheck');

  const { otelcol, kubeconform, schemas = 'default' } = values;
  if (name === 'kubernetes') {
    if (kubeconform === undefined) return 'manifests not checked: no --kubeconform';
    return await must(folder, kubeconform, '-strict', '-summary', '-schema-location', schemas, 'app.yaml');
  }
  if (name === 'opentelemetry') {
    if (otelcol === undefined) return 'not sent to a real collector: no --otelcol';
    return await (await import('./real-collector.ts')).sendToCollector(otelcol, folder);
  }
  return '';
}

const tarball = values.tarball === undefined ? await pack(scratch) : resolve(values.tarball);
const names = positionals.length > 0 ? positionals : starters;
let failed = 0;
for (const name of names) {
  try {
    console.log(`ok      ${name}  ${await check(name, tarball)}`.trimEnd());
  } catch (error) {
    failed++;
    console.log(`FAILED  ${name}  ${error}`);
  }
}
console.log(`${names.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
