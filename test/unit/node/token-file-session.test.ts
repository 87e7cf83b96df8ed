import { appendFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { tokenFile } from '../../../src/node/logins/credential-file.ts';
import { tokenMethod } from '../../../src/session/methods/token-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import type { Session } from '../../../src/session/session.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from '../session/scripted-server.ts';
import { putSettled, settle } from './put-settled.ts';

let folder: string;
let path: string;
let server: ScriptedServer;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'token-'));
  path = join(folder, 'token');
  server = new ScriptedServer(new VirtualClock());
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

const put = (text: string): Promise<void> => putSettled(path, text);

async function newToken(): Promise<string> {
  const login = { role_id: server.roleId, secret_id: 'canary-secret-id-1' };
  return (await server.client().auth.approle().login(login)).client_token;
}

function open(): Promise<Session<VaultClient>> {
  return openSession(server.client(), tokenMethod(tokenFile(path, { pollMs: 20 })), { openWithinMs: 1000 });
}

function read(session: Session<VaultClient>): Promise<unknown> {
  return session.vault.kv('secret').read('app');
}

describe('a session with a token file', () => {
  it.each([
    ['is missing', async () => {}, 'CREDENTIALS_REJECTED', 'token: there is no such file'],
    ['is empty', () => put(''), 'CREDENTIALS_REJECTED', 'token: the file is empty'],
    ['is a directory', () => mkdir(path), 'INVALID_INPUT', 'is a directory, not a file'],
    ['holds two words', () => put('s.one s.two\n'), 'INVALID_INPUT', 'token: contains white space'],
    [
      'holds half a token',
      async () => put((await newToken()).slice(0, 9)),
      'CREDENTIALS_REJECTED',
      'the server does not know this token',
    ],
  ])('fails to open with a specific error when the file %s', async (_what, prepare, code, words) => {
    await prepare();
    const error: unknown = await open().catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code });
    expect((error as Error).message).toContain(words);
    expect((error as Error).message).not.toContain('canary');
  });

  it.each([
    ['half a token', async () => put((await newToken()).slice(0, 9))],
    ['nothing', () => put('')],
  ])(
    'recovers from a revoked token when the file is rewritten, even if it holds %s before the new token is complete',
    async (_what, spoil) => {
      await put(await newToken());
      const session = await open();
      await read(session);
      server.killTokens();
      await spoil();
      // The failing read also rereads the file, which is empty or has a token that the server rejects.
      await expect(read(session)).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
      await writeFile(path, '');
      await appendFile(path, await newToken());
      await settle(path);
      await vi.waitFor(() => read(session), { timeout: 60_000, interval: 50 });
      await session.close();
    },
  );
});
