import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { inspect } from 'node:util';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openSession, Secret, tokenMethod, VaultClient } from '../../../src/index.ts';
import { cliToken, fromEnv, tokenFile } from '../../../src/node/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { needsPosix } from '../../support/needs-program.ts';
import { patiently } from './loopback.ts';

const canary = 'canary-4f1d';
const token = `hvs.CAESI${canary}0123456789`;

/** Returns the environment of a user with these files, in which `@` stands for the home directory. */
function userWith(files: Record<string, string> = {}): { HOME: string; PATH: string | undefined } {
  const HOME = mkdtempSync(join(tmpdir(), 'cli token-'));
  onTestFinished(() => rmSync(HOME, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(HOME, name)), { recursive: true });
    writeFileSync(join(HOME, name), text.replaceAll('@', HOME.replaceAll(sep, '/')), { mode: 0o755 });
  }
  return { HOME, PATH: process.env['PATH'] };
}

const config = 'token_helper = "@/helper"';
const withHelper = (script: string) => ({
  '.vault': config,
  '.vault-token': 'file',
  helper: `#!/bin/sh\n${script}`,
});

function logIn(source: ReturnType<typeof cliToken>, fake = createFakeVault()) {
  return openSession(new VaultClient({ address: fake.url, transport: fake.transport }), tokenMethod(source));
}

describe('cliToken', () => {
  it.for<[string, Record<string, string>, Record<string, string>, string | undefined]>([
    ['VAULT_TOKEN, without reading the configuration', { '.vault': '{' }, { VAULT_TOKEN: 'v' }, 'v'],
    ['BAO_TOKEN before VAULT_TOKEN', {}, { VAULT_TOKEN: 'v', BAO_TOKEN: 'b' }, 'b'],
    ['the helper if VAULT_TOKEN is empty', {}, { VAULT_TOKEN: '' }, 'helper'],
    ['the helper before BAO_TOKEN_PATH', {}, { BAO_TOKEN_PATH: 'package.json' }, 'helper'],
    ['~/.bao before ~/.vault', { '.bao': config, '.vault': 'token_helper = "@/none"' }, {}, 'helper'],
    ['~/.vault if ~/.bao is a directory', { '.bao/data': '' }, {}, 'helper'],
    ['a configuration in JSON', { '.vault': '{"token_helper": "@/helper"}' }, {}, 'helper'],
    ['a configuration whose lines end in CR', { '.vault': `# Mine\r${config}\r` }, {}, 'helper'],
    ['the helper after a comment with a stray CR', { '.vault': `# My\rhelper\n${config}` }, {}, 'helper'],
    ['the file after a comment with a stray CR', { '.vault': '# No\rhelper\n' }, {}, 'file'],
    ['the file if lines that end in CR are comments', { '.vault': `# Mine\r# ${config}\r` }, {}, 'file'],
    ['VAULT_CONFIG_PATH', { '.vault': '', other: config }, { VAULT_CONFIG_PATH: '~/other' }, 'helper'],
    ['the file if BAO_CONFIG_PATH names no file', {}, { BAO_CONFIG_PATH: '~/none' }, 'file'],
    ['the file if the helper is commented out', { '.vault': `/*\n${config}\n*/` }, {}, 'file'],
    ['the file if token_helper is empty', { '.vault': 'token_helper = ""' }, {}, 'file'],
    ['no token if the helper has none', withHelper(''), {}, undefined],
    ['a helper that also prints a warning', withHelper('echo warning >&2; echo t'), {}, 't'],
  ])('uses %s', async ([, files, variables, expected], context) => {
    if (expected === 'helper' || 'helper' in files) needsPosix(context, 'shell scripts');
    const user = userWith({ ...withHelper('echo helper'), ...files });
    expect((await cliToken({ ...user, ...variables }).get())?.reveal()).toBe(expected);
  });

  it('replaces a world-readable file with one of mode 0600, and erases it idempotently', async context => {
    const user = userWith({ '.vault-token': 'old' });
    const token = cliToken(user);
    await token.store(new Secret(canary));
    const { mode } = statSync(join(user.HOME, '.vault-token'));
    await expect(token.store('')).rejects.toMatchObject({ code: 'INVALID_INPUT' });
    await expect(token.erase({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'ABORTED' });
    expect((await token.get())?.reveal()).toBe(canary);
    await token.erase();
    await token.erase();
    expect([await token.get(), readdirSync(user.HOME)]).toEqual([undefined, []]);
    needsPosix(context, 'file modes');
    expect(mode & 0o777).toBe(0o600);
  });

  it('leaves no copy of a token that it cannot store', async () => {
    const user = userWith({ '.vault-token/file': '' });
    const code = process.platform === 'win32' ? 'EPERM' : 'EISDIR';
    await expect(cliToken(user).store(canary)).rejects.toThrow(`.vault-token: cannot be written: ${code}`);
    expect(readdirSync(user.HOME)).toEqual(['.vault-token']);
  });

  it('gives the helper the token only on stdin, and the address under both names', async context => {
    needsPosix(context, 'shell scripts');
    const user = userWith(withHelper('env > "@/env"; (echo $* $VAULT_ADDR $BAO_ADDR; cat) > "@/log"'));
    await cliToken({ ...user, BAO_ADDR: 'b', VAULT_ADDR: 'v' }).store(canary);
    expect(readFileSync(join(user.HOME, 'log'), 'utf8')).toBe(`store b b\n${canary}`);
    expect(readFileSync(join(user.HOME, 'env'), 'utf8')).not.toContain(canary);
  });

  it.for<[string, Record<string, string>, string]>([
    ['a helper that fails', withHelper(`echo ${canary}; echo ${canary} >&2; exit 3`), 'exit code 3'],
    ['a helper that is killed', withHelper('kill $$'), 'failed with SIGTERM'],
    ['a missing helper', { '.vault': config }, 'cannot be started (ENOENT)'],
    ['a helper below a file', { '.vault': 'token_helper = "@/.vault/x"' }, 'cannot be started (ENOTDIR)'],
    ['a helper that is only on PATH', { '.vault': 'token_helper = "true"' }, 'absolute path'],
    ['the path of a missing helper', { '.vault': 'token_helper = "/no such/Vault-helper"' }, 'Vault-helper'],
    ['a command line as the helper', { '.vault': `token_helper = "echo ${canary}"` }, 'without arguments'],
    ['a password before a path', { '.vault': `token_helper = "@/helper -p ${canary} /a"` }, 'not shown'],
    ['a token as the helper', { '.vault': `token_helper = "${token}"` }, 'not shown'],
    ['a token before a path', { '.vault': `token_helper = "@/helper --token=${token} /a"` }, 'not shown'],
    ['a key share as the helper', { '.vault': `token_helper = "${'/Qk+'.repeat(11)}"` }, 'not shown'],
    ['deep nesting', { '.vault': `a = ${'['.repeat(60_000)}` }, '~/.vault: is not a valid'],
    ['a misspelled key', { '.bao': 'tokenhelper = "@/helper"' }, '~/.bao: is not a valid'],
    ['a token in place of the configuration', { '.vault': canary }, '~/.vault: is not a valid'],
  ])(
    'reports %s without the token, and does not fall back to the file',
    async ([, files, message], context) => {
      if ('helper' in files) needsPosix(context, 'shell scripts');
      if (message.includes('ENOTDIR')) needsPosix(context, 'error codes');
      const user = userWith({ ...files, '.vault-token': 'file' });
      const token = cliToken(user);
      for (const call of [token.get, () => token.store(canary), token.erase, () => logIn(token)]) {
        const error = await call().catch(error => error);
        expect(error.message).toContain(message);
        expect(inspect(error, { depth: 9 })).not.toContain(canary);
      }
      expect(readFileSync(join(user.HOME, '.vault-token'), 'utf8')).toBe('file');
    },
  );

  it.for<[string, string, string]>([
    ['never ends', 'exec yes', 'more than 64 kB'],
    ['has several lines', 'echo unlocked; echo t', 'the token from token helper'],
  ])('rejects output that %s', async ([, script, message], context) => {
    needsPosix(context, 'shell scripts');
    await expect(cliToken(userWith(withHelper(script))).get()).rejects.toThrow(message);
  });

  it('names a helper that hangs, also in a session', async context => {
    needsPosix(context, 'shell scripts');
    const token = cliToken(userWith(withHelper('exec sleep 60')), { timeoutMs: 20 });
    await expect(token.get()).rejects.toMatchObject({ code: 'TIMEOUT' });
    await expect(logIn(token)).rejects.toThrow('helper get" did not finish within 20 ms');
  });

  it('kills the helper when the call is aborted', async context => {
    needsPosix(context, 'shell scripts');
    const user = userWith(withHelper('trap "" TERM; echo $$ > "@/p"; mv "@/p" "@/pid"; exec sleep 60'));
    const controller = new AbortController();
    const getting = cliToken(user).get({ signal: controller.signal });
    const pid = await vi.waitFor(() => Number(readFileSync(join(user.HOME, 'pid'), 'utf8')), patiently);
    controller.abort();
    await expect(getting).rejects.toMatchObject({ code: 'ABORTED' });
    await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow('ESRCH'), patiently);
  });

  it('logs in with tokenMethod once a token is stored', async () => {
    const [token, fake] = [cliToken(userWith()), createFakeVault()];
    await expect(logIn(token, fake)).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
    await token.store(fake.keys.root);
    await using session = await logIn(token, fake);
    expect((await session.vault.auth.token.lookupSelf()).policies).toEqual(['root']);
  });
});

it('fromEnv and tokenFile run no token helper, and tokenFile ignores VAULT_TOKEN', async () => {
  const user = userWith(withHelper('touch "@/ran"; echo helper'));
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('VAULT_TOKEN', 'variable').stubEnv('HOME', user.HOME).stubEnv('USERPROFILE', user.HOME);
  expect(fromEnv({ ...user, VAULT_ADDR: 'http://127.0.0.1:8200' }).token).toBeUndefined();
  expect(await tokenFile(join(user.HOME, '.vault-token')).read({} as never)).toBe('file');
  expect(readdirSync(user.HOME)).not.toContain('ran');
});

it.each([{ timeoutMs: 5000 }, '/run/token'])('cliToken rejects %o in place of the environment', given => {
  expect(() => cliToken(given as never)).toThrow('second argument');
});
