import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { mkdtemp, rename, rm, stat, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { reveal, type Secret } from '../../../src/core/secret.ts';
import { secretIdFile, tokenFile } from '../../../src/node/logins/credential-file.ts';
import { notUtf8, otherEncodings } from '../../support/encodings.ts';
import { failure } from '../../support/failure.ts';
import { needsPosix } from '../../support/needs-program.ts';
import { patiently } from './loopback.ts';
import { putSettled } from './put-settled.ts';
import { readWhileWritten } from './read-while-written.ts';
import { shown } from './shown.ts';

let folder: string;
let path: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'credential-'));
  path = join(folder, 'secret-id');
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

const put = (text: string): Promise<void> => putSettled(path, text);

const context = { vault: undefined as never, signal: new AbortController().signal, refused: false };

async function read(source: ReturnType<typeof secretIdFile>): Promise<string> {
  return reveal((await source.read(context)) as string | Secret);
}

describe('a login credential file (secretIdFile, tokenFile)', () => {
  it('is reread each time, without the trailing newline', async () => {
    const source = secretIdFile(path);
    await put('one\n');
    expect(await read(source)).toBe('one');
    await put('two\r\n\n');
    expect(await read(source)).toBe('two');
  });

  it.each([
    ['is missing', async () => {}, 'there is no such file'],
    ['is empty', () => put('\n'), 'the file is empty'],
  ])('that %s throws CREDENTIALS_REJECTED', async (_what, prepare, message) => {
    await prepare();
    await expect(read(secretIdFile(path))).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
      message: `secret_id: ${path}: ${message}`,
    });
  });

  it('that is a directory or far too large throws INVALID_INPUT', async () => {
    await expect(read(tokenFile(folder))).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      message: `${folder}: is a directory, not a file`,
    });
    await put('x'.repeat(70_000));
    await expect(read(tokenFile(path))).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  });

  it('that is still being written is read once it is complete', async () => {
    const contents = { partial: 'half', complete: 'half-and-the-rest' };
    expect(await readWhileWritten(path, contents, () => read(secretIdFile(path)))).toBe('half-and-the-rest');
  });

  it('notifies a watcher when it is replaced by a rename, until the watcher is stopped', async () => {
    const [changed, polled] = [vi.fn(), vi.fn()];
    const stop = tokenFile(path, { pollMs: 20 }).watch?.(changed);
    // All listeners of a path share one poller. Its first poll reports a missing file, and so shows that it has begun.
    fs.watchFile(path, polled);
    onTestFinished(() => fs.unwatchFile(path));
    await vi.waitFor(() => expect(polled).toHaveBeenCalled(), patiently);
    const replace = async (text: string): Promise<void> => {
      polled.mockClear();
      await writeFile(`${path}.new`, text);
      // Windows cannot replace a file at the moment when the watcher polls it.
      await vi.waitFor(() => rename(`${path}.new`, path), patiently);
      await vi.waitFor(() => expect(polled).toHaveBeenCalled(), patiently);
    };
    expect(changed).not.toHaveBeenCalled();
    await replace('one');
    await new Promise(resolve => setTimeout(resolve, 100));
    expect(changed).toHaveBeenCalledTimes(1);
    await replace('two');
    expect(changed).toHaveBeenCalledTimes(2);
    stop?.();
    await replace('three');
    expect(changed).toHaveBeenCalledTimes(2);
  });

  it('with removeAfterLogin is deleted after the login, and its value is cached', async () => {
    await put('one');
    const source = secretIdFile(path, { removeAfterLogin: true });
    expect(await read(source)).toBe('one');
    await source.accepted?.();
    await expect(stat(path)).rejects.toThrow('ENOENT');
    expect(await read(source)).toBe('one');
    await put('two');
    expect(await read(source)).toBe('two');
  });

  it('with removeAfterLogin is not deleted if its content changed during the login', async () => {
    await put('one');
    const source = secretIdFile(path, { removeAfterLogin: true });
    await read(source);
    await put('two');
    await source.accepted?.();
    expect(await read(source)).toBe('two');
  });

  it('that is a named pipe throws instead of blocking if it is read when no login needs it', async ({
    skip,
  }) => {
    needsPosix({ skip }, 'named pipes');
    execFileSync('mkfifo', [path]);
    await expect(secretIdFile(path).read({ ...context, isOptional: true })).rejects.toThrow(
      'a pipe is read only',
    );
  });

  it.each([
    ['a byte order mark', Buffer.from('\uFEFFhvs.one\r\n')],
    ['white space around it', Buffer.from('\n  hvs.one \n')],
  ])('is decoded correctly if it has %s', async (_what, bytes) => {
    await putSettled(path, bytes);
    expect(await read(secretIdFile(path))).toBe('hvs.one');
    expect(await read(tokenFile(path))).toBe('hvs.one');
  });

  it.each(otherEncodings)('is rejected if it is in %s', async (_, encode) => {
    await putSettled(path, encode('grüße\r\n'));
    for (const source of [secretIdFile(path), tokenFile(path)])
      await expect(read(source)).rejects.toThrow(`${path}: ${notUtf8}`);
  });

  it('whose path is mistakenly the credential itself throws an error that does not show the credential', async () => {
    const { message } = await failure(read(tokenFile('hvs.CANARY')));
    expect(message).toBe('token: (name not shown, it may be a credential): there is no such file');
    const pem = `-----BEGIN PRIVATE KEY-----\n${'CANARY/'.repeat(999)}`;
    for (const credential of ['CANARY', 'CANARY/+x==', '/CANARY/+x==', pem, 'CANARY\0'])
      for (const source of [tokenFile(credential), secretIdFile(credential)])
        expect(shown(await failure(read(source)))).not.toContain('CANARY');
  });

  it("for a token defaults to the path of the CLI's token file", async () => {
    const home = vi.stubEnv('HOME', folder).stubEnv('USERPROFILE', folder);
    await putSettled(join(folder, '.vault-token'), 'from-home');
    expect(await read(tokenFile())).toBe('from-home');
    await put('named');
    home.stubEnv('VAULT_TOKEN_PATH', path);
    expect(await read(tokenFile())).toBe('named');
    home.stubEnv('BAO_TOKEN_PATH', join(folder, 'gone'));
    await expect(read(tokenFile())).rejects.toThrow(`${join(folder, 'gone')}: there is no such file`);
    vi.unstubAllEnvs();
  });

  it('with an empty path is rejected', () => {
    expect(() => secretIdFile('')).toThrow('path: must name the file with the secret_id');
  });
});

describe('watching a credential file', () => {
  const activeWatchers = (): number =>
    process.getActiveResourcesInfo().filter(name => name === 'StatWatcher').length;

  it('does not keep the process alive where watchFile ignores `persistent`, as on Deno', () => {
    const { watchFile } = fs;
    const persistent = (file: string, _: object, listener: () => void) => watchFile(file, listener);
    const spy = vi.spyOn(fs, 'watchFile').mockImplementation(persistent as never);
    syncBuiltinESMExports();
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
      fs.unwatchFile(path);
    });
    const before = activeWatchers();
    for (const source of [secretIdFile(path), secretIdFile(path)]) source.watch?.(() => {});
    expect(spy).toHaveBeenCalledTimes(2);
    expect(activeWatchers()).toBe(before);
  });

  it("lets the program's own watcher of that file keep the process alive", () => {
    const before = activeWatchers();
    fs.watchFile(path, () => {});
    onTestFinished(() => fs.unwatchFile(path));
    const stop = secretIdFile(path).watch?.(() => {});
    stop?.();
    expect(activeWatchers()).toBe(before + 1);
  });
});
