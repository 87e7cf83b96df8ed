// @module-tag heavy

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
beforeAll(() =>
  build({
    absWorkingDir: root,
    entryPoints: { testing: 'src/testing/index.ts' },
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    logLevel: 'silent',
  }),
);
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a program in its own process, and returns its output. */
function run(program: string): string {
  const file = join(folder, 'program.mjs');
  writeFileSync(file, program);
  return execFileSync(process.execPath, [file], { encoding: 'utf8', timeout: 120_000 }).trim();
}

describe('a process that uses the fake', () => {
  test('has no open timer or handle, and exits by itself', () => {
    const printed = run(`
      import { createFakeVault, createFakeCluster } from './testing.mjs';
      import { request } from 'node:http';
      const vault = createFakeVault({ rootToken: 'root' });
      const cluster = createFakeCluster();
      cluster.initAndUnseal();
      await vault.fetch('/v1/sys/health');
      await cluster.lb()('/v1/sys/health');
      vault.mark(); vault.reset(); vault.clock.advance('1h');
      const agent = vault.agent({ keepAlive: true });
      await new Promise(resolve => request(vault.url + '/v1/sys/health', { agent }, response => response.resume().on('end', resolve)).end());
      await new Promise(resolve => setImmediate(resolve));
      console.log(process.getActiveResourcesInfo().filter(name => name !== 'PipeWrap').join());
    `);
    expect(printed).toBe('');
  });

  test("starts a real timer only for a user's listener", () => {
    const printed = run(`
      import timers from 'node:timers';
      import { mock } from 'node:test';
      const started = mock.method(timers, 'setTimeout').mock;
      const vault = (await import('./testing.mjs')).createFakeVault();
      const startsTimer = async () => {
        started.resetCalls();
        await vault.transport({ method: 'GET', origin: vault.url, path: '/v1/sys/health', headers: {} });
        return started.callCount() > 0;
      };
      const port = await vault.listen();
      vault.seed({ tokens: { app: { ttl: '1h' } } });
      const before = await startsTimer();
      const unsubscribe = vault.onEvent(() => {});
      const during = await startsTimer();
      unsubscribe();
      console.log([before, during, await startsTimer()].join());
      await port.close();
    `);
    expect(printed).toBe('false,true,false');
  });

  test('does not exit while a hanging request waits for its abort signal', () => {
    const printed = run(`
      import { createFakeVault } from './testing.mjs';
      const vault = createFakeVault();
      vault.faults.on({ path: 'sys/*' }).hang();
      const pending = vault.fetch('/v1/sys/health', { signal: AbortSignal.timeout(50) });
      await pending.catch(error => console.log(error.name));
    `);
    expect(printed).toBe('TimeoutError');
  });

  test("is not kept alive by a client's timers on the fake's clock", () => {
    const printed = run(`
      import { createFakeVault } from './testing.mjs';
      createFakeVault().clock.forClient.schedule(3_600_000, () => {});
      await new Promise(resolve => setTimeout(resolve, 20));
      console.log(process.getActiveResourcesInfo().filter(name => name === 'Timeout').length);
      process.exit();
    `);
    expect(printed).toBe('0');
  });

  test("is not kept alive by an agent's idle connection", () => {
    const printed = run(`
      import { createFakeVault } from './testing.mjs';
      import { request } from 'node:http';
      const vault = createFakeVault();
      const agent = vault.agent({ keepAlive: true, timeout: 60_000 });
      await new Promise(resolve => request(vault.url + '/v1/sys/health', { agent }, response => response.resume().on('end', resolve)).end());
      await new Promise(resolve => setImmediate(resolve));
      console.log(process.getActiveResourcesInfo().filter(name => name === 'Timeout').length);
      process.exit();
    `);
    expect(printed).toBe('0');
  });

  test('garbage-collects the data of a stubEngine() handler once the fake is unreferenced or reset', () => {
    const printed = run(`
      import { createFakeVault } from './testing.mjs';
      import { setFlagsFromString } from 'node:v8';
      import { runInNewContext } from 'node:vm';
      setFlagsFromString('--expose-gc');
      const gc = runInNewContext('gc');
      const ofEngine = async vault => {
        const data = {};
        vault.stubEngine('database', () => ({ data }));
        await vault.fetch('/v1/database/creds', { headers: { 'X-Vault-Token': 'root' } });
        return new WeakRef(data);
      };
      const vault = createFakeVault({ rootToken: 'root' });
      const seen = [await ofEngine(createFakeVault({ rootToken: 'root' })), await ofEngine(vault)];
      vault.reset();
      await new Promise(resolve => setTimeout(resolve, 10));
      gc();
      console.log(seen.map(data => data.deref() === undefined).join(), vault.sealed);
    `);
    expect(printed).toBe('true,true false');
  });

  test('exits and garbage-collects a fake whose stub waits for a lease to expire', () => {
    const printed = run(`
      import { createFakeVault } from './testing.mjs';
      import { setFlagsFromString } from 'node:v8';
      import { runInNewContext } from 'node:vm';
      setFlagsFromString('--expose-gc');
      const withLease = async () => {
        const vault = createFakeVault({ rootToken: 'root' });
        vault.stubEngine('queue', { handle: () => ({ data: {}, lease: { ttl: '1h' } }), revoke() {} });
        await vault.fetch('/v1/queue/creds', { headers: { 'X-Vault-Token': 'root' } });
        return new WeakRef(vault.clock);
      };
      const clock = await withLease();
      await new Promise(resolve => setTimeout(resolve, 10));
      runInNewContext('gc')();
      console.log(clock.deref());
    `);
    expect(printed).toBe('undefined');
  });

  test('has open ports after listen, and none after close', () => {
    const printed = run(`
      import { createFakeCluster } from './testing.mjs';
      const opened = await createFakeCluster().listen();
      await Promise.all(opened.urls.map(url => fetch(url + '/v1/sys/health').then(response => response.text())));
      const ports = process.getActiveResourcesInfo().filter(name => name === 'TCPServerWrap').length;
      await opened.close();
      await new Promise(resolve => setTimeout(resolve, 20));
      const left = process.getActiveResourcesInfo().filter(name => name === 'TCPServerWrap').length;
      console.log(ports, left);
    `);
    expect(printed).toBe('3 0');
  });
});
