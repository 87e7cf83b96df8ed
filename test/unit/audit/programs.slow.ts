import type { ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { format } from 'node:util';
import { gzipSync } from 'node:zlib';
import { transformSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import * as audit from '../../../src/audit/index.ts';
import { VaultClient } from '../../../src/client.ts';
import { formatNdjson } from '../../../src/lifecycle/watch/index.ts';
import { followAuditLog } from '../../../src/node/audit/follow-audit-log.ts';
import { leastPolicy } from '../../../src/policy/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { operatorIn } from '../../package/examples/run-operator.ts';
import { busyDay } from './busy-day.ts';
import { entryOf, linesOf, testFolder } from './logs.ts';

const token = 'canary-root';

async function afterBusyDay() {
  const fake = createFakeVault({ storage: 'raft', rootToken: token, unsafeAllowApiAudit: true });
  onTestFinished(() => fake[Symbol.asyncDispose]());
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token });
  await (await busyDay(vault)).play(20);
  const [folder, text] = [testFolder(), `${fake.audit.lines().join('\n')}\n`];
  fs.writeFileSync(join(folder, 'audit.log'), text);
  return { fake, vault, folder, text };
}

it('every audit log example in docs/monitoring.md runs and prints the expected output', async () => {
  const { vault, folder } = await afterBusyDay();
  fs.copyFileSync(join(folder, 'audit.log'), join(folder, 'node1.log'));
  fs.writeFileSync(join(folder, 'node2.log'), '');
  const manual = fs.readFileSync(new URL('../../../docs/monitoring.md', import.meta.url), 'utf8');
  const [, section = ''] = manual.split('\n## Analyze the audit log');
  const outputs: string[] = [];
  for (const [, code = ''] of section.matchAll(/^```ts\n(.*?)^```$/gms)) {
    const lines: string[] = [];
    const stop = new AbortController();
    const scope = {
      ...audit,
      formatNdjson,
      leastPolicy,
      vault,
      token,
      hashed: await vault.sys.audit.hash('file', (await vault.auth.token.create({ ttl: 60 })).accessor),
      createReadStream: fs.createReadStream,
      statSync: fs.statSync,
      followAuditLog: (path: string, options: object) =>
        followAuditLog(path, { ...options, signal: stop.signal }),
      console: { log: (...values: unknown[]) => lines.push(format(...values)) },
      process: { stdout: { write: (line: string) => lines.push(line) === 20 && stop.abort() } },
    };
    const here = code
      .replace(/^import .*/gm, '')
      .replace(/'(audit\.log|node\d\.log|position\.json)'/g, (_, name) => JSON.stringify(join(folder, name)));
    const body = `return (async () => {${transformSync(here, { loader: 'ts' }).code}})()`;
    await new Function(...Object.keys(scope), body)(...Object.values(scope));
    outputs.push(lines.join('\n'));
  }
  const expected = [
    /"type":"sensitive-read"/,
    /pay\/card.*skipped: 0/s,
    / 1 0$.*^token \S+ 0 25$/ms,
    /^revoked$/,
    /sys\/mounts/,
    /^path "shop\/data\/config"/,
  ];
  expect(outputs).toEqual(expected.map(words => expect.stringMatching(words)));
});

it('the "log" command of the operator example prints alerts and query results', async () => {
  const { fake, folder, text } = await afterBusyDay();
  const { run, printed } = operatorIn(folder);
  fs.writeFileSync(join(folder, 'old.gz'), gzipSync(text));
  const alerts = await run('log old.gz --json --sensitive shop/pay/*');
  expect(alerts.code).toBe(2);
  expect(
    alerts.out
      .trim()
      .split('\n')
      .map(line => JSON.parse(line)),
  ).toHaveLength(20);
  expect((await run('log audit.log --who shop/pay/card')).out).toMatch(/card +token +- +\S+ +0 +25 /);
  expect((await run('log audit.log --policy-for shop')).out).toMatch(/^path "shop\/data\/config"/);
  expect(await run('log -', { input: linesOf(1, 2).slice(0, -9) })).toEqual({
    code: 3,
    out: '',
    err: '-:2: cut; entries may be missing\n-: 1 entries, 1 skipped\n',
  });

  const onStart = (child: ChildProcess) => child.stdout?.once('data', () => child.kill('SIGINT'));
  expect(await run('log audit.log --follow --position at.json', { onStart })).toMatchObject({
    code: 130,
    out: expect.stringMatching(/^\S+ critical change of auditing: update sys\/audit\/file by token from /),
  });
  expect(JSON.parse(fs.readFileSync(join(folder, 'at.json'), 'utf8')).line).toBeGreaterThan(0);

  await fake.listen();
  const env = { VAULT_ADDR: fake.url, VAULT_TOKEN: token };
  fs.writeFileSync(join(folder, 'leaked'), `\ufeff${token}\r\n`);
  expect(JSON.parse((await run('log audit.log --json --token-from leaked', { env })).out)).toMatchObject(
    ['sys/mounts', 'auth/token/create', 'sys/policies/acl/new'].map(path => ({ path })),
  );
  expect(await run(`log audit.log --token-from ${token}`, { env })).toMatchObject({ code: 3 });
  expect(printed()).not.toContain('canary');
});

it('the "log" command of the operator example reads rotated files oldest first, including empty and damaged files', async () => {
  const folder = testFolder();
  const { run } = operatorIn(folder);
  const client_token = 'hmac-sha256:token';
  const auth = { client_token, accessor: 'hmac-sha256:accessor' };
  const files = {
    'audit.log': '',
    'audit.log.1': JSON.stringify(entryOf(2, 'read late', { request: { client_token } })),
    'audit.log.2.gz': gzipSync(''),
    'audit.log.3.gz': gzipSync(JSON.stringify(entryOf(1, 'read auth/token/lookup/canary', { auth }))),
    broken: gzipSync(linesOf(1)).subarray(0, 12),
    leaked: auth.accessor,
  };
  for (const [age, [name, bytes]] of Object.entries(files).entries()) {
    fs.writeFileSync(join(folder, name), bytes);
    fs.utimesSync(join(folder, name), 100 - age, 100 - age);
  }
  const log = 'log audit.log audit.log.1 audit.log.2.gz audit.log.3.gz';
  const env = { VAULT_ADDR: 'http://127.0.0.1:1' }; // a hash needs no server
  const found = await run(`${log} --json --token-from leaked`, { env });
  expect(found.code).toBe(0);
  expect(JSON.parse(found.out)).toMatchObject([{ path: 'auth/token/lookup/[secret]' }, { path: 'late' }]);
  expect(await run(`${log} broken --who late`)).toMatchObject({
    code: 3,
    out: expect.stringMatching(/^late /m),
    err: expect.stringContaining('broken: the gzip data is cut off or damaged; entries may be missing'),
  });
  for (const [words, error] of [
    ['log audit.log audit.log.2.gz', 'none of these files'],
    [`${log} --who late --sensitive late`, 'cannot be combined'],
  ] as const)
    expect(await run(words)).toMatchObject({ code: 3, err: expect.stringContaining(error) });
});
