import { describe, expect, it } from 'vitest';
import { type AuthMethod, openSession, tokenMethod } from '../../../../src/index.ts';
import { forkSession } from '../../../../src/session/fork-session.ts';
import { oldFake } from './old-fake.ts';

function caching(method: AuthMethod): AuthMethod {
  let granted: ReturnType<AuthMethod['login']> | undefined;
  return { name: 'cached', login: context => (granted ??= method.login(context)) };
}

describe("upgradeCluster, when it tests the login of the caller's session,", () => {
  it.each<[string, (method: AuthMethod, rootToken: string) => AuthMethod]>([
    ['AppRole', method => method],
    ['a method that caches its token', caching],
    ['a given token', (_, rootToken) => tokenMethod(rootToken)],
  ])('keeps the token of that session and leaves no other, with %s', async (_, methodOf) => {
    const { fake, root, rootToken, plan, upgrade } = await oldFake();
    await using session = await openSession(root, methodOf(plan.admin, rootToken));
    const { token } = root.withReads('leader').auth;
    const before = await token.accessors();
    expect((await upgrade({ admin: undefined }, {}, session.vault)).changed).toBe(true);
    fake.clock.advance('2s'); // The wrapping token of the last replication check expires.
    expect(await token.accessors()).toEqual(before);
  });

  it('checks the permissions of a new token, and not of the one that the session has', async () => {
    const { root, plan, upgrade } = await oldFake();
    await using session = await openSession(root, plan.admin);
    await root.auth.approle('people').writeRole('admin', { token_policies: ['upgrade'] });
    await expect(upgrade({ admin: undefined }, {}, session.vault)).rejects.toThrow('may not write policies');
  });

  it('uses the nodes of the client, if the session knows only a standby', async () => {
    const { root, plan, upgrade } = await oldFake();
    await using session = await openSession(root.withNode(root.nodes[1]!), plan.admin);
    const report = await upgrade(
      { admin: undefined },
      { planOnly: true },
      session.vault.withNodes(root.nodes),
    );
    expect(report.changed).toBe(false);
  });
});

it('a session and its fork do not call their login method concurrently', async () => {
  const { root, plan } = await oldFake({ nodes: 1 });
  const steps: string[] = [];
  await using session = await openSession(root, {
    name: 'traced',
    login(context) {
      steps.push(context.reason);
      return plan.admin.login(context).finally(() => steps.push('done'));
    },
  });
  await using fork = forkSession(session);
  await Promise.all([fork?.login(), session.login()]);
  expect(steps.slice(2)).toEqual(['asked', 'done', 'asked', 'done']);
});
