import { describe, expect, it } from 'vitest';
import { CredentialsError } from '../../../src/auth/credentials-error.ts';
import { Secret } from '../../../src/core/secret.ts';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import type { AuthMethod } from '../../../src/session/methods/auth-method.ts';
import { firstOf } from '../../../src/session/methods/index.ts';
import { tokenMethod } from '../../../src/session/methods/token-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import type { SessionEvent } from '../../../src/session/session-event.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from './scripted-server.ts';

function start() {
  const clock = new VirtualClock();
  const server = new ScriptedServer(clock);
  const events: SessionEvent[] = [];
  return { clock, server, events, onEvent: (event: SessionEvent) => events.push(event) };
}

describe('appRole', () => {
  it.each([
    ['a string', 'canary-secret-id-1'],
    ['a Secret', new Secret('canary-secret-id-1')],
    ['a function', () => 'canary-secret-id-1'],
    ['an async function', async () => new Secret('canary-secret-id-1')],
    ['a source', { read: () => 'canary-secret-id-1' }],
  ])('accepts the secret_id as %s', async (_how, secretId) => {
    const { server } = start();
    const session = await openSession(server.client(), appRole({ roleId: server.roleId, secretId }));
    await session.close();
    expect(server.count('POST auth/approle/login')).toBe(1);
  });

  it.each([
    ['an empty string', '', 'secretId: must be a non-empty string'],
    ['a trailing newline', 'x\n', 'secretId: contains white space; does it include a trailing newline?'],
    ['a number', 7, 'secretId: must be a string, a function that returns one, or a source with "read"'],
  ])('rejects %s in secretId before anything is sent', (_what, secretId, message) => {
    expect(() => appRole({ roleId: 'r', secretId: secretId as string })).toThrow(message);
  });

  it("accepts credentials under Vault's names, role_id and secret_id", async () => {
    const { server } = start();
    const credentials = { role_id: server.roleId, secret_id: new Secret('canary-secret-id-1') };
    await (await openSession(server.client(), appRole(credentials))).close();
    await server.client().auth.approle().login(credentials);
    await server.client().auth.approle().login({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
    expect(server.alive().length).toBe(2); // and the session's own, which was revoked
    expect(server.count('POST auth/approle/login')).toBe(3);
  });

  it('rejects conflicting secretId and secret_id before anything is sent', async () => {
    const { server } = start();
    const twice = { role_id: 'r', secretId: 'canary-1', secret_id: new Secret('canary-2') };
    expect(() => appRole(twice)).toThrow(
      'secretId: differs from "secret_id", which means the same; pass one of them',
    );
    expect(() => appRole({ ...twice, secretId: 'canary-2' })).not.toThrow();
    await expect(server.client().auth.approle().login(twice)).rejects.toThrow(
      'secret_id: differs from "secretId", which means the same; pass one of them',
    );
    expect(server.log).toEqual([]);
  });

  it('reads the secret_id from a credential source, calls its accepted() after the login, and stops watching it on close', async () => {
    const { server } = start();
    let accepted = 0;
    let watched = 0;
    const source = {
      read: () => 'canary-secret-id-1',
      accepted: () => {
        accepted++;
      },
      watch: () => {
        watched++;
        return () => {
          watched--;
        };
      },
    };
    const session = await openSession(server.client(), appRole({ roleId: server.roleId, secretId: source }));
    expect([accepted, watched]).toEqual([1, 1]);
    await session.close();
    expect(watched).toBe(0);
  });

  it.each([
    ['throws', () => Promise.reject(new Error('the file cannot be deleted'))],
    ['hangs', () => new Promise<void>(() => {})],
  ])('keeps the token if the accepted() hook of its credential source %s', async (_how, accepted) => {
    const { server } = start();
    const secretId = { read: () => 'canary-secret-id-1', accepted };
    const session = await openSession(server.client(), appRole({ roleId: server.roleId, secretId }));
    expect(session.health().state).toBe('fresh');
    await session.close();
  });

  it('retries the login once if a new secret_id from a function is rejected, because a standby may lag', async () => {
    const { clock, server } = start();
    let created = 0;
    const secretId = () => {
      const id = `canary-made-${++created}`;
      clock.schedule(120, () => server.secretIds.add(id));
      return id;
    };
    const opening = openSession(server.client(), appRole({ roleId: server.roleId, secretId }));
    await clock.advance(1000);
    await (await opening).close();
    expect([created, server.count('POST auth/approle/login')]).toEqual([1, 2]);
    const wrong = openSession(server.client(), appRole({ roleId: server.roleId, secretId: () => 'wrong' }));
    const rejection = expect(wrong).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
    await clock.advance(60_000);
    await rejection;
    expect(server.count('POST auth/approle/login')).toBe(4);
  });

  it('logs in as soon as its credential source reports a new secret_id', async () => {
    const { clock, server, events, onEvent } = start();
    let value = 'canary-secret-id-1';
    let changed = (): void => {};
    const secretId = {
      read: () => value,
      watch: (callback: () => void) => {
        changed = callback;
        return () => {};
      },
    };
    const method = appRole({ roleId: server.roleId, secretId });
    const session = await openSession(server.client(), method, { onEvent });
    server.secretIds.clear();
    server.killTokens();
    await expect(session.vault.kv('secret').read('app')).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
    });
    await clock.advance(300_000);
    value = 'canary-secret-id-2';
    server.secretIds.add(value);
    changed();
    await clock.settle();
    await session.vault.kv('secret').read('app');
    expect(events.map(({ type }) => type)).toContain('credentials-changed');
    expect(server.count('POST auth/approle/login')).toBe(3);
    await session.close();
  });
});

describe('tokenMethod', () => {
  async function token(server: ScriptedServer): Promise<string> {
    const login = { role_id: server.roleId, secret_id: 'canary-secret-id-1' };
    return (await server.client().auth.approle().login(login)).client_token;
  }

  it('renews a renewable token, and does not revoke it on close', async () => {
    const { clock, server } = start();
    server.role.maxTtl = 0;
    const session = await openSession(server.client(), tokenMethod(await token(server)));
    await clock.advance(30 * 86_400_000);
    await session.vault.kv('secret').read('app');
    await session.close();
    expect(server.alive().length).toBe(1);
    expect(server.revoked).toEqual([]);
  });

  it('reports an expired token, and that the session will not retry', async () => {
    const { clock, server } = start();
    const session = await openSession(server.client(), tokenMethod(await token(server)));
    await clock.advance(86_400_000);
    await expect(session.vault.kv('secret').read('app')).rejects.toThrow(
      'session (token): token: the server does not know this token: it is revoked, expired or from another cluster; the session does not try again by itself',
    );
    expect(session.health().state).toBe('expired');
    expect(server.count('GET auth/token/lookup-self')).toBe(2);
    await session.close();
  });

  it('switches to a new token when its credential source reports a change', async () => {
    const { clock, server } = start();
    let value = await token(server);
    let changed = (): void => {};
    const source = {
      read: () => value,
      watch: (callback: () => void) => {
        changed = callback;
        return () => {};
      },
    };
    const session = await openSession(server.client(), tokenMethod(source));
    value = await token(server);
    changed();
    await clock.settle();
    const [first] = server.alive();
    server.tokens.delete(first?.text ?? '');
    await session.vault.kv('secret').read('app');
    expect(server.log.filter(({ status }) => status === 403)).toEqual([]);
    changed(); // the same again
    await clock.settle();
    await session.vault.kv('secret').read('app');
    await session.close();
  });

  it('lets requests consume all uses of a limited-use token, except one for the lookup in openSession', async () => {
    const { server } = start();
    server.role.uses = 4;
    const session = await openSession(server.client(), tokenMethod(await token(server)));
    for (let reads = 0; reads < 3; reads++) await session.vault.kv('secret').read('app');
    await expect(session.vault.kv('secret').read('app')).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
    });
    expect(server.count('GET auth/token/lookup-self')).toBe(1);
    await session.close();
    server.role.uses = 1;
    await expect(openSession(server.client(), tokenMethod(await token(server)))).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
    });
  });

  it('makes openSession throw PROTOCOL at once if the lookup response is not from Vault', async () => {
    const { server } = start();
    server.fault = () => ({ status: 200, errors: [] });
    await expect(openSession(server.client(), tokenMethod('s.x'))).rejects.toMatchObject({
      code: 'PROTOCOL',
    });
  });

  it('treats a new token as a new identity (session.identity) when lookup-self is denied', async () => {
    const { clock, server } = start();
    let value = await token(server);
    let changed = (): void => {};
    const watch = (callback: () => void) => {
      changed = callback;
      return () => {};
    };
    const denial = { status: 403, errors: ['1 error occurred:\n\t* permission denied\n\n'] };
    server.fault = what => (what.endsWith('lookup-self') ? denial : undefined);
    const session = await openSession(server.client(), tokenMethod({ read: () => value, watch }));
    const before = session.identity;
    value = await token(server);
    changed();
    await clock.settle();
    expect(session.identity).not.toBe(before);
    await session.close();
  });

  it('makes openSession throw CREDENTIALS_REJECTED for an unknown token', async () => {
    const { server } = start();
    await expect(openSession(server.client(), tokenMethod('s.unknown'))).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
    });
  });
});

describe('firstOf', () => {
  const empty: AuthMethod = {
    name: 'empty',
    login: () => Promise.reject(new CredentialsError('empty: there is nothing to log in with')),
  };

  it('uses the first method that works and reports why others were skipped', async () => {
    const { server, events, onEvent } = start();
    const rejected = appRole({ roleId: server.roleId, secretId: 'canary-wrong' });
    const good = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
    const session = await openSession(server.client(), firstOf(empty, rejected, good), { onEvent });
    expect(events).toMatchObject([
      { type: 'method-skipped', method: 'empty', message: 'empty: there is nothing to log in with' },
      {
        type: 'method-skipped',
        method: 'approle',
        message: expect.stringContaining('invalid role or secret ID'),
      },
      { type: 'login', method: 'firstOf(empty, approle, approle)' },
    ]);
    await session.close();
  });

  it('does not skip a method because the server is sealed', async () => {
    const { clock, server, events, onEvent } = start();
    const good = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
    server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
    const opening = openSession(server.client(), firstOf(good, empty), { onEvent });
    opening.catch(() => {});
    await clock.advance(3000);
    expect(events.map(({ type }) => type)).not.toContain('method-skipped');
    server.fault = () => undefined;
    await clock.advance(3000);
    await (await opening).close();
  });

  it('lists every reason when no method works', async () => {
    const { server } = start();
    const rejected = appRole({ roleId: server.roleId, secretId: 'canary-wrong' });
    await expect(openSession(server.client(), firstOf(empty, rejected))).rejects.toThrow(
      /firstOf\(empty, approle\)\): none of the methods worked: empty: there is nothing to log in with; POST .*invalid role or secret ID/,
    );
  });

  it('requires at least one method', () => {
    expect(() => firstOf()).toThrow('methods: must name at least one');
  });
});
