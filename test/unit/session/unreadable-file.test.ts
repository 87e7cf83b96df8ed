import { expect, it } from 'vitest';
import { appRole, openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import { unreadable } from '../../../src/node/files/read-small-file.ts';
import { firstOf } from '../../../src/session/methods/index.ts';
import { createFakeVault } from '../../support/fakes.ts';

/** The file of the secret ID fails once with this code. */
function failingOnce(code: string) {
  const fake = createFakeVault({ seed: 1 });
  fake.seed({ approle: { app: { role_id: 'app', secret_id: 'app' } } });
  const errors = [unreadable('/run/id', '/run/id', Object.assign(new Error(code), { code }))];
  const secretId = () => (errors.length > 0 ? Promise.reject(errors.pop()) : 'app');
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, random: () => 0 });
  return { fake, vault, method: appRole({ roleId: 'app', secretId }) };
}

it.each(['EMFILE', 'ENFILE', 'ENOMEM', 'EAGAIN'])('a login is retried after %s on its file', async code => {
  const { vault, method } = failingOnce(code);
  const events: unknown[] = [];
  await using _ = await openSession(vault, method, { onEvent: event => events.push(event) });
  expect(events).toMatchObject([
    { type: 'login-failed', refused: false, message: expect.stringContaining(code) },
    { type: 'login' },
  ]);
});

it('a directory in place of the file fails at once', async () => {
  const { vault, method } = failingOnce('EISDIR');
  await expect(openSession(vault, method)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
});

it('firstOf does not change to another identity after EMFILE', async () => {
  const { fake, vault, method } = failingOnce('EMFILE');
  await using session = await openSession(vault, firstOf(method, tokenMethod(fake.keys.root)));
  expect((await session.vault.auth.token.lookupSelf()).policies).toEqual(['default']);
});
