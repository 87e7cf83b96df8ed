import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { appRole, openSession } from '../../../src/index.ts';
import { failure } from '../../support/failure.ts';
import { slowFake } from '../secrets/slow-fake.ts';

const login = (secretId = 'right') => appRole({ roleId: 'app', secretId });

it('currentToken() returns the token of the latest login, which stays valid after close({ revoke: false })', async () => {
  const { vault } = slowFake(0);
  const session = await openSession(vault, login(), { openWithinMs: 0 });
  const first = await session.currentToken();
  expect(`${first} ${inspect(first)}`).toBe('[secret] [secret]');
  await session.login();
  const second = await session.currentToken();
  expect(second.reveal() === first.reveal()).toBe(false);
  await session.close({ revoke: false });
  expect((await vault.withToken(second.reveal()).auth.token.lookupSelf()).policies).toContain('app');
  expect((await failure(session.currentToken())).code).toBe('SESSION_CLOSED');
});

it('currentToken throws the error of a rejected login, and can be aborted', async () => {
  const { vault, seal } = slowFake(0);
  await using rejected = await openSession(vault, login('wrong'), { openWithinMs: 0 });
  expect((await failure(rejected.currentToken())).code).toBe('CREDENTIALS_REJECTED');
  seal();
  await using waiting = await openSession(vault, login(), { openWithinMs: 0 });
  const controller = new AbortController();
  const token = failure(waiting.currentToken({ signal: controller.signal }));
  controller.abort();
  expect((await token).code).toBe('ABORTED');
});
