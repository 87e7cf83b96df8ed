import { type ChildProcess, exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findUnfinished, markUnfinished } from '../../../examples/07-operator/restore-undo.ts';
import { VaultClient } from '../../../src/client.ts';
import { listBackups, openSnapshot, pruneBackups, takeBackup } from '../../../src/lifecycle/index.ts';
import { backupFolder, fileSource } from '../../../src/node/index.ts';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { restartCommand } from '../../support/restart-command.ts';
import { mistyped } from '../../unit/node/keys/scripted-holders.ts';
import { operatorIn } from './run-operator.ts';
import { restorePageIn } from './run-restore-page.ts';

/** Starts a cluster that has a backup from before a secret was damaged, and one from afterwards. */
async function damagedCluster() {
  const cluster = createFakeCluster({ timing: { heartbeatMs: 100, electionMs: 100 } });
  onTestFinished(async () => await cluster[Symbol.asyncDispose]());
  await cluster.listen();
  const { rootToken: token, keys } = cluster.initAndUnseal();
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  const addresses = cluster.nodes.map(({ url }) => url);
  const vault = new VaultClient({ address: addresses[0]!, nodes: addresses.slice(1), token });
  const store = backupFolder(join(folder, 'backups'));
  await vault.sys.mounts.enable('kv', { type: 'kv' });
  await vault.write('kv/app', { word: 'good' });
  const { snapshot } = await takeBackup(vault, store);
  await vault.write('kv/app', { word: 'damaged' });
  await takeBackup(vault, store);
  const env = {
    VAULT_TOKEN: token,
    VAULT_ADDR: addresses[0],
    HOME: folder,
    PATH: `${dirname(process.execPath)}:${process.env['PATH']}`,
  };

  /** Runs the example on a pseudo-terminal, and types at its first prompt. */
  async function onTerminal(words: string, typed: string): Promise<{ code: unknown; shown: string }> {
    const relay = join(import.meta.dirname, '../../e2e/long/terminal-relay.py');
    const child = spawn('python3', [relay, 'node', 'operator.mjs', ...words.split(' ')], {
      cwd: folder,
      env,
    });
    let shown = '';
    child.stdout.on('data', text => {
      shown += text;
      if (/(to restore|cancels\)): $/.test(shown)) child.stdin.write(typed);
    });
    const [code] = await once(child, 'close');
    return { code, shown };
  }

  return {
    ...operatorIn(folder, { addresses, token }),
    cluster,
    folder,
    env,
    snapshot,
    vault,
    store,
    onTerminal,
    secrets: [token, ...keys],
    input: `${keys.slice(0, 3).join('\n')}\n`,
    word: async () => (await vault.read<{ word: string }>('kv/app'))?.data?.word,
  };
}

it('the restore command lists the backups, restores the chosen one, and prints an undo that works', async () => {
  const { cluster, folder, env, snapshot, input, secrets, run, printed, word } = await damagedCluster();
  await using restarts = await restartCommand(id => cluster.restart(id));
  const listed = await run('restore backups');
  expect(listed.out.match(/^vault-\S+ +\d{4}-\d\d-\d\d \d\d:\d\d UTC, \d+ min ago/gm)).toHaveLength(2);

  const { code, out, err } = await run(
    ['restore', 'backups', snapshot, '--yes', '--restart', restarts.command],
    { input },
  );
  expect([code, await word()], err + out).toEqual([0, 'good']);
  expect(err.match(/^Restarting/gm)).toHaveLength(3);
  expect(err).not.toMatch(/WARNING|NOT compared/);

  const undo = promisify(exec)(`${out.trim().split('\n').at(-1)} --yes`, { cwd: folder, env });
  undo.child.stdin?.end(input);
  // A failed command says on stdout what is left to do.
  expect((await undo.catch(error => error)).stdout).toContain('Nothing is left to do');
  await undo;
  expect(await word()).toBe('damaged');
  expect([...secrets, '\x1b'].some(text => printed().includes(text))).toBe(false);
});

it('the restore command changes nothing without a confirmation, an intact backup, a safety backup and the right shares', async context => {
  needsProgram(context, 'python3');
  const { folder, snapshot, input, run, onTerminal, word } = await damagedCluster();
  const restore = `restore backups ${snapshot} --restart=false`;
  for (const [typed, code] of [
    ['no\r', 1],
    ['\r', 1],
    ['\x04', 1],
    ['\x03', 130],
  ] as const)
    expect(await onTerminal(restore, typed)).toEqual({
      code,
      shown: expect.stringContaining('Nothing was changed'),
    });
  expect(existsSync(join(folder, 'backups/before-restore'))).toBe(false);

  writeFileSync(join(folder, 'backups/cut.snap'), '');
  for (const [words, typed, message] of [
    [restore, 'yes\n', /pass --yes/],
    ['restore backups other.snap --yes', input, /backups has no other.snap/],
    ['restore backups cut.snap --yes', input, /^Error: cut.snap/],
    [`${restore} --yes --undo-dir=operator.mjs`, input, /Error: .*operator.mjs/],
    [`${restore} --yes`, mistyped(input), /Nothing was restored.*shares/s],
  ] as const)
    expect(await run(words, { input: typed })).toMatchObject({
      code: 3,
      err: expect.stringMatching(message),
    });
  expect(await word()).toBe('damaged');
});

it('the restore command prints the undo and the remaining steps if a restart fails', async () => {
  const { snapshot, input, run } = await damagedCluster();
  expect(await run(`restore backups ${snapshot} --restart=false --yes`, { input })).toMatchObject({
    code: 3,
    out: expect.stringMatching(/NOT finished.*Error: .*--restart.*Fix the cause.*To undo.*before-restore/s),
  });
});

/** Restores with the example or with the rollback recipe, and sends a signal in place of the first restart. */
async function interruptible(program: string) {
  const setup = await damagedCluster();
  const { cluster, folder, vault, input, env } = setup;
  let interrupt: (() => void) | undefined;
  const restarts = await restartCommand(id => (interrupt ? interrupt() : cluster.restart(id)));
  onTestFinished(async () => await restarts[Symbol.asyncDispose]());
  const page = restorePageIn(folder, 'rollback recipe', { addresses: vault.nodes, restartUrl: restarts.url });

  /** `name` and the returned `undo` are relative to the folder of backups. */
  async function restore(
    name: string,
    how: { signal?: NodeJS.Signals; input?: string; token?: string } = {},
  ) {
    const onStart = (child: ChildProcess): void => {
      interrupt = how.signal && (() => child.kill(how.signal));
    };
    const options = {
      input: how.input ?? input,
      env: { VAULT_TOKEN: how.token ?? env.VAULT_TOKEN },
      onStart,
    };
    const words = [
      'restore',
      join('backups', dirname(name)),
      basename(name),
      '--yes',
      '--restart',
      restarts.command,
    ];
    const result = await (program === 'the example' ? setup.run(words, options) : page.run([name], options));
    const undo = /To undo.*?restore (?:backups\/)?(undo|before-restore)[ /](\S+)/s
      .exec(result.out)
      ?.slice(1)
      .join('/');
    return { ...result, undo };
  }

  async function wordIn(undo: string | undefined): Promise<unknown> {
    await using backup = await openSnapshot(fileSource(join(folder, 'backups', `${undo}`)), {
      shares: input.trim().split('\n'),
    });
    return (await backup.secrets('kv').get('app'))?.data?.['word'];
  }
  await vault.write('kv/app', { word: 'today' });
  return { ...setup, restore, wordIn };
}

describe.each(['the example', 'the recipe'])('the undo of %s', program => {
  it('has the data from before the first upload after a kill, a failed rerun, pruning and a rerun with another backup', async () => {
    const { vault, store, snapshot, input, restore, wordIn } = await interruptible(program);
    await vault.write('kv/app', { word: 'yesterday' });
    const other = await takeBackup(vault, store);
    await vault.write('kv/app', { word: 'today' });
    expect(await restore(snapshot, { signal: 'SIGKILL' })).toMatchObject({ code: 'SIGKILL' });
    expect((await restore(snapshot, { input: mistyped(input) })).code).not.toBe(0);
    await pruneBackups(store, { last: 1 });
    expect(await store.list()).not.toContain(snapshot);
    const { code, undo } = await restore(other.snapshot);
    expect([code, await wordIn(undo)]).toEqual([0, 'today']);
  });

  it('is new after runs that changed nothing, and after a finished restore of the same backup', async () => {
    const { vault, snapshot, input, restore, wordIn } = await interruptible(program);
    await vault.sys.policies.write('reader', 'path "sys/*" { capabilities = ["read"] }');
    const reader = await vault.write('auth/token/create', { policies: ['reader'] });
    expect((await restore(snapshot, { input: mistyped(input) })).err).toContain('shares');
    expect((await restore(snapshot, { token: reader!.auth!.client_token })).err).toMatch(
      /POST .*snapshot: 403/,
    );
    for (const word of ['days later', 'weeks later']) {
      await vault.write('kv/app', { word });
      const { code, undo } = await restore(snapshot);
      expect([code, await wordIn(undo)]).toEqual([0, word]);
    }
  });

  it('works right after Ctrl-C, and does not offer itself as its own undo', async () => {
    const { snapshot, restore, word } = await interruptible(program);
    const { undo } = await restore(snapshot, { signal: 'SIGINT' });
    expect(await restore(undo!)).toMatchObject({ code: 0, undo: undefined });
    expect(await word()).toBe('today');
  });
});

it('after Ctrl-C, the restore command shows the nodes and its own commands, and --json keeps the undo', async () => {
  const { vault, snapshot, restore, run } = await interruptible('the example');
  await vault.sys.mounts.enable('db', { type: 'database' });
  const { code, out, undo } = await restore(snapshot, { signal: 'SIGINT' });
  expect(code).toBe(130);
  expect(out).toMatch(/Restore again.*Reconcile db\//s);
  expect(out.match(/^http\S+ +(active|standby)$/gm)).toHaveLength(3);
  expect(out.match(/(?<=operator\.mjs )\w+/g)).toEqual(['unseal', 'restore', 'restore']);
  expect(out.replaceAll(/^ +node .*/gm, '')).not.toMatch(/[a-z][A-Z]|raft_applied_index/);
  const rerun = await run(`restore backups ${snapshot} --yes --json`);
  expect(JSON.parse(rerun.out).undo).toContain(basename(undo!));
});

it('the restore command keeps the undo after Ctrl-C during the upload', async () => {
  const { snapshot, input, restore, run, wordIn } = await interruptible('the example');
  const first = await run(['restore', 'backups', snapshot, '--yes', '--restart=exec sleep 600'], {
    input,
    onStart: child => child.stderr?.on('data', text => text.includes('Uploading') && child.kill('SIGINT')),
  });
  expect(first).toMatchObject({ code: 130, out: expect.stringContaining('NOT finished') });
  expect(await wordIn((await restore(snapshot)).undo)).toBe('today');
});

it('the restore command keeps the undo of a run without --restart, but not for a backup from after it', async () => {
  const { vault, store, snapshot, restore, run, wordIn } = await interruptible('the example');
  expect((await run(`restore backups ${snapshot} --yes`)).out).toContain('If you restart the nodes yourself');
  expect(await wordIn((await restore(snapshot, { signal: 'SIGINT' })).undo)).toBe('today');
  const later = await takeBackup(vault, store);
  await vault.write('kv/app', { word: 'next month' });
  expect(await wordIn((await restore(later.snapshot)).undo)).toBe('next month');
});

it('the restore command offers no undo whose backup was deleted', async () => {
  const { folder, snapshot, restore } = await interruptible('the example');
  const { undo } = await restore(snapshot, { signal: 'SIGINT' });
  rmSync(join(folder, 'backups', undo!));
  expect(await restore(snapshot)).toMatchObject({
    code: 0,
    undo: undefined,
    out: expect.stringContaining('There is no undo'),
  });
});

it('an unfinished restore counts for a cluster with a replaced member, and not for another cluster', () => {
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  const point = { snapshot: 'a.snap', takenAt: '2026-01-01T00:00:00Z', members: ['a@one', 'b@two'] };
  markUnfinished(folder, point);
  expect(findUnfinished(folder, ['a@one', 'c@three'])).toEqual(point);
  expect(findUnfinished(folder, ['a@staging'])).toBeUndefined();
});

it("the restore command warns before it restores another cluster's backup", async () => {
  const [production, staging] = [await damagedCluster(), await damagedCluster()];
  const { err } = await staging.run(['restore', join(production.folder, 'backups'), production.snapshot]);
  expect(err).toMatch(/A copy must reach nothing.*audit devices are NOT compared/s);
});

it("the restore command and the rollback recipe reject another cluster's backup, and --other-cluster refreshes a copy", async () => {
  const [production, staging] = [await damagedCluster(), await interruptible('the recipe')];
  await using restarts = await restartCommand(id => staging.cluster.restart(id));
  const backups = join(production.folder, 'backups');
  copyFileSync(join(backups, production.snapshot), join(staging.folder, 'backups/foreign.snap'));
  expect((await staging.restore('foreign.snap')).err).toContain('CLUSTER_MISMATCH');

  const words = ['restore', backups, production.snapshot, '--yes', '--force', '--restart', restarts.command];
  const { input } = production;
  expect(await staging.run(words, { input })).toMatchObject({
    code: 3,
    err: expect.stringContaining('--other-cluster'),
  });
  expect(await staging.word()).toBe('today');
  const { out } = await staging.run([...words, '--other-cluster'], { input });
  expect(out).toMatch(/Restored .*To undo.*--other-cluster/s);
});

it('the first call of docs/restore.md rejects a foreign snapshot and wrong shares, rolls back, and can be undone', async () => {
  const { cluster, folder, vault, env, snapshot, input, word } = await damagedCluster();
  const other = await damagedCluster();
  await using restarts = await restartCommand(id => cluster.restart(id));
  const page = restorePageIn(folder, 'first call', { addresses: vault.nodes, restartUrl: restarts.url });
  const restore = (file: string, typed = input) => {
    copyFileSync(file, join(folder, 'raft.snap'));
    return page.run([], { input: typed, env: { VAULT_TOKEN: env.VAULT_TOKEN } });
  };
  const own = join(folder, 'backups', snapshot);
  expect((await restore(join(other.folder, 'backups', other.snapshot))).err).toContain('CLUSTER_MISMATCH');
  expect((await restore(own, mistyped(input))).err).toContain('SHARES_REJECTED');
  expect(await word()).toBe('damaged');

  expect(await restore(own)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/\.snap\napplied \[\]\n$/),
  });
  expect(await word()).toBe('good');

  const { backups } = await listBackups(backupFolder(join(folder, 'backups/undo')));
  expect(await restore(join(folder, 'backups/undo', backups[0]!.snapshot))).toMatchObject({ code: 0 });
  expect(await word()).toBe('damaged');
});

it("the staging recipe restores production's newest backup, or the one that is named", async () => {
  const [production, { cluster, vault }] = [await damagedCluster(), await damagedCluster()];
  await using restarts = await restartCommand(id => cluster.restart(id));
  const { folder, input, snapshot } = production;
  const recipe = restorePageIn(folder, 'staging recipe', {
    addresses: vault.nodes,
    restartUrl: restarts.url,
  });
  const copy = vault.withToken(production.env.VAULT_TOKEN);
  for (const [args, word] of [
    [[snapshot], 'good'],
    [[], 'damaged'],
  ] as const) {
    for (const { id } of cluster.nodes) cluster.wipe(id);
    expect(await recipe.run(args, { input })).toMatchObject({ code: 0 });
    expect((await copy.read('kv/app'))?.data).toEqual({ word });
  }
});

it('rebuild brings back a cluster that has lost every disk, and then rejects its servers', async () => {
  const { cluster, vault, folder, input, snapshot } = await damagedCluster();
  await using restarts = await restartCommand(id => cluster.restart(id));
  const operator = operatorIn(folder, { addresses: vault.nodes });
  const ids = cluster.nodes.map(({ id }) => `--id=${id}`);
  const words = ['rebuild', join('backups', snapshot), '--restart', restarts.command, ...ids];
  for (const { id } of cluster.nodes) cluster.wipe(id);
  expect(await operator.run(words, { input })).toMatchObject({ code: 0 });
  expect((await vault.read('kv/app'))?.data).toEqual({ word: 'good' });
  expect((await operator.run(words, { input })).err).toContain('needs empty servers');
});

it('the prompt of unseal --one-share mentions no other holder', async context => {
  needsProgram(context, 'python3');
  const { cluster, onTerminal } = await damagedCluster();
  cluster.restart('node1');
  expect((await onTerminal('unseal --one-share', '\x03')).shown).toContain('(hidden; Ctrl-C cancels)');
});
