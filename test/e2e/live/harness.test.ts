import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../servers/free-port.ts';
import { initAndUnseal, plainRequest, startCluster, unsealWith, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';

const timeout = 90_000;
const vitest = fileURLToPath(new URL('../../../node_modules/vitest/vitest.mjs', import.meta.url));

describeOnServers('the server harness', flavor => {
  it('starts one node, and keeps its data across a kill and a restart', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, audit: true });
    showLogsIfThisTestFails(cluster);
    const { keys, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    const node = cluster.first;
    const { body } = await plainRequest(node, 'GET', 'sys/seal-status');
    expect(body).toMatchObject({ version: flavor.version, sealed: false, n: 3, t: 2, storage_type: 'raft' });

    const before = node.pid;
    await node.kill();
    expect(node.pid).toBeUndefined();
    await node.start();
    expect(node.pid).not.toBe(before);
    const sealed = await plainRequest(node, 'GET', 'sys/seal-status');
    expect(sealed.body).toMatchObject({ initialized: true, sealed: true });
    await unsealWith(node, keys.slice(0, 2));
    await waitUntil('the token works again', async () => {
      return (await plainRequest(node, 'GET', 'auth/token/lookup-self', { token: rootToken })).status === 200;
    });
  });

  it('starts three nodes with TLS, and joins them as voters', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, tls: true });
    showLogsIfThisTestFails(cluster);
    const { rootToken } = await initAndUnseal(cluster);
    const { body } = await plainRequest(cluster.node('node3'), 'GET', 'sys/storage/raft/configuration', {
      token: rootToken,
    });
    const { servers } = (body as unknown as Configuration).data.config;
    expect(servers.map(({ node_id, voter }) => `${node_id} ${voter}`).sort()).toEqual([
      'node1 true',
      'node2 true',
      'node3 true',
    ]);
    const { address } = cluster.first;
    await expect(plainRequest({ address }, 'GET', 'sys/health')).rejects.toThrow('certificate');
    const autopilot = await plainRequest(cluster.first, 'GET', 'sys/storage/raft/autopilot/configuration', {
      token: rootToken,
    });
    expect(autopilot.body?.['data']).toMatchObject({ server_stabilization_time: '10s' });
  });

  it('writes the audit log of each node into the folder of that node', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 2, audit: true });
    showLogsIfThisTestFails(cluster);
    const { rootToken: token } = await initAndUnseal(cluster);
    const { first } = cluster;
    if (flavor.product === 'vault') {
      const body = { type: 'file', options: { file_path: 'audit.log' } };
      expect((await plainRequest(first, 'PUT', 'sys/audit/file', { token, body })).status).toBe(204);
    }
    await plainRequest(first, 'GET', 'sys/mounts', { token });
    expect(readFileSync(first.auditLogPath, 'utf8')).toContain('"path":"sys/mounts"');

    expect((await plainRequest(first, 'PUT', 'sys/step-down', { token })).status).toBe(204);
    const second = cluster.node('node2');
    await waitUntil('node2 is active', async () => {
      return (await plainRequest(second, 'GET', 'sys/health')).status === 200;
    });
    await plainRequest(second, 'GET', 'sys/policies/acl/default', { token });
    expect(readFileSync(second.auditLogPath, 'utf8')).toContain('"path":"sys/policies/acl/default"');
  });

  it('pauses and resumes a node', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id });
    const { first } = cluster;
    first.pause();
    await expect(plainRequest(first, 'GET', 'sys/seal-status', { timeoutMs: 300 })).rejects.toThrow(
      'no response within 300 ms',
    );
    first.resume();
    expect((await plainRequest(first, 'GET', 'sys/seal-status')).status).toBe(200);
    first.pause();
    await first.stop();
    expect(first.pid).toBeUndefined();
  });

  it('stops every process and removes the folder', { timeout }, async () => {
    const cluster = await startCluster({ flavor: flavor.id, nodes: 2 });
    const pids = cluster.nodes.map(node => node.pid);
    await cluster.stop();
    expect(pids.filter(isAlive)).toEqual([]);
    expect(existsSync(cluster.folder)).toBe(false);
    expect(cluster.logTails(200)).toContain('server started');
  });

  it('picks other ports if one is already in use', { timeout }, async () => {
    const squatter = createServer(socket => socket.destroy()).listen(0, '127.0.0.1');
    await once(squatter, 'listening');
    const stolen = (squatter.address() as AddressInfo).port;
    const ports = [stolen];
    await using cluster = await startCluster({
      flavor: flavor.id,
      nextPort: async () => ports.pop() ?? (await freePort()),
    });
    expect(cluster.first.address).not.toContain(String(stolen));
    expect((await plainRequest(cluster.first, 'GET', 'sys/seal-status')).status).toBe(200);
    squatter.close();
  });

  it('shows the log of a server that does not start', { timeout }, async () => {
    await expect(startCluster({ flavor: flavor.id, extra: 'listener "carrier-pigeon" {}' })).rejects.toThrow(
      /node1 exited during startup:[\s\S]*carrier-pigeon/,
    );
  });
});

describeOnServers('a process that uses the server harness', flavor => {
  it.each([
    ['is killed', (child: Killable) => child.kill('SIGKILL')],
    ['is interrupted', (child: Killable) => child.kill('SIGINT')],
    ['is terminated', (child: Killable) => child.kill('SIGTERM')],
    ['exits without stopping its servers', (child: Killable) => child.stdin.write('exit\n')],
  ])('leaves no process or folder behind if it %s', { timeout }, async (_how, end) => {
    const child = spawn(process.execPath, ['--import', 'tsx', fixture('orphan.ts'), flavor.id], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const [line] = (await once(child.stdout, 'data')) as [Buffer];
    const { folder, pids } = JSON.parse(line.toString()) as { folder: string; pids: number[] };
    expect(pids.filter(isAlive)).toEqual(pids);
    expect(existsSync(folder)).toBe(true);
    end(child);
    await once(child, 'exit');
    await waitUntil('nothing is left', () => !pids.some(isAlive) && !existsSync(folder), {
      timeoutMs: 10_000,
    });
  });

  it('leaves no process or folder behind if the test runner is killed', { timeout }, async () => {
    const place = mkdtempSync(join(tmpdir(), 'harness-note-'));
    onTestFinished(() => rmSync(place, { recursive: true, force: true }));
    const note = join(place, 'note.json');
    const runner = spawn(process.execPath, [vitest, 'run', '--root', fixture(''), 'hanging'], {
      stdio: 'ignore',
      env: { PATH: process.env['PATH'], FIXTURE_FLAVOR: flavor.id, FIXTURE_NOTE: note },
    });
    const { folder, pids } = await waitUntil('the servers of the other run are up', () => {
      return JSON.parse(readFileSync(note, 'utf8')) as { folder: string; pids: number[] };
    });
    expect(pids.filter(isAlive)).toEqual(pids);
    runner.kill('SIGKILL');
    await waitUntil('nothing is left', () => !pids.some(isAlive) && !existsSync(folder), {
      timeoutMs: 10_000,
    });
  });

  it('prints the server log of a failed test, with secrets redacted', { timeout }, async () => {
    const run = promisify(execFile)(process.execPath, [vitest, 'run', '--root', fixture(''), 'failing'], {
      env: { PATH: process.env['PATH'], NO_COLOR: '1', VAULT_LIFECYCLE_SERVERS: flavor.id },
    });
    const { stdout, stderr } = await run.catch((error: { stdout: string; stderr: string }) => error);
    const shown = stdout + stderr;
    expect(shown).toContain('The log said [secret] and [secret].');
    expect(shown).not.toContain('known-by-value');
    expect(shown.toLowerCase()).not.toContain('canarycanary');
    expect(stdout).toMatch(/Tests +1 failed \| 1 passed/);
  });
});

it('a test run reports skipped servers on its last line, and fails for them with CI=true', {
  timeout,
}, async () => {
  // A copy of this project without `.servers` simulates a machine on which no server is installed.
  const place = mkdtempSync(join(tmpdir(), 'harness-bare-'));
  onTestFinished(() => rmSync(place, { recursive: true, force: true }));
  const project = fileURLToPath(new URL('../../../', import.meta.url));
  cpSync(join(project, 'test/servers'), join(place, 'test/servers'), { recursive: true });
  for (const file of ['package.json', 'test/support/needs-program.ts'])
    cpSync(join(project, file), join(place, file));
  symlinkSync(join(project, 'node_modules'), join(place, 'node_modules'));
  const run = (env: Record<string, string>): Promise<{ stdout: string; code?: number }> =>
    promisify(execFile)(
      process.execPath,
      [vitest, 'run', '--root', join(place, 'test/servers/fixtures'), 'failing'],
      { env: { PATH: process.env['PATH'], NO_COLOR: '1', VAULT_LIFECYCLE_SERVERS: 'vault-1.21.0', ...env } },
    ).catch((error: { stdout: string; code: number }) => error);

  const quiet = await run({});
  expect(quiet.stdout.trimEnd().split('\n').at(-1)).toBe(
    'NOT RUN on vault-1.21.0: 2 tests of failing.fixture.ts, because: not installed; npm run servers -- vault-1.21.0 installs it',
  );
  expect(quiet.code).toBeUndefined();
  const strict = await run({ CI: 'true' });
  expect(strict.stdout).toContain('NOT RUN on vault-1.21.0');
  expect(strict.code).toBe(1);
});

interface Configuration {
  readonly data: { readonly config: { readonly servers: readonly { node_id: string; voter: boolean }[] } };
}

interface Killable {
  kill(signal: NodeJS.Signals): boolean;
  readonly stdin: NodeJS.WritableStream;
}

function fixture(name: string): string {
  return fileURLToPath(new URL(`../../servers/fixtures/${name}`, import.meta.url));
}

function isAlive(pid: number | undefined): boolean {
  try {
    process.kill(pid ?? 0, 0);
    // A killed child of a killed parent is a zombie until it is reaped.
    return !/^State:\s+Z/m.test(
      existsSync(`/proc/${pid}`) ? readFileSync(`/proc/${pid}/status`, 'utf8') : '',
    );
  } catch {
    return false;
  }
}
