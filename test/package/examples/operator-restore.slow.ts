import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { takeBackup } from '../../../src/lifecycle/index.ts';
import { backupFolder } from '../../../src/node/index.ts';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { restartCommand } from '../../support/restart-command.ts';
import { mistyped } from '../../unit/node/keys/scripted-holders.ts';
import { operatorIn } from './run-operator.ts';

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
  expect(err).not.toContain('WARNING');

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
    out: expect.stringMatching(/NOT finished.*To undo.*before-restore.*Next steps:\s+1\. restart/s),
  });
});

it("the restore command warns before it restores another cluster's backup", async () => {
  const [production, staging] = [await damagedCluster(), await damagedCluster()];
  const { err } = await staging.run(['restore', join(production.folder, 'backups'), production.snapshot]);
  expect(err).toContain('A copy must reach nothing');
});

it('the prompt of unseal --one-share mentions no other holder', async context => {
  needsProgram(context, 'python3');
  const { cluster, onTerminal } = await damagedCluster();
  cluster.restart('node1');
  expect((await onTerminal('unseal --one-share', '\x03')).shown).toContain('(hidden; Ctrl-C cancels)');
});
