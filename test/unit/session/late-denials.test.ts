import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { appRole, openSession } from '../../../src/index.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { type Role, ScriptedServer } from './scripted-server.ts';

/** The clock of a process that can be frozen: time passes, and no timer fires. */
class FreezingClock extends VirtualClock {
  frozenMs = 0;

  override monotonicMs(): number {
    return super.monotonicMs() + this.frozenMs;
  }

  override nowMs(): number {
    return super.nowMs() + this.frozenMs;
  }
}

async function delayedSession(type: Role['type'] = 'service') {
  const clock = new FreezingClock();
  const server = new ScriptedServer(clock);
  server.role.type = type;
  const delays = new Map<string, Promise<void>>();
  const transport: Transport = async request => {
    const name = request.path.replace(/.*\//, '');
    const delay = delays.get(name);
    delays.delete(name);
    const response = await server.transport(request);
    await delay;
    return response;
  };
  const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
  const session = await openSession(server.client({ transport }), method);

  /** Delays the next response for a path that ends in `name`, until the returned function is called. */
  function delay(name: string): () => Promise<void> {
    let deliver = (): void => {};
    delays.set(name, new Promise(resolve => (deliver = resolve)));
    return async () => {
      await clock.settle();
      deliver();
      await clock.settle();
    };
  }

  const read = (name = 'app') => session.vault.send({ route: `GET /secret/data/${name}` });
  return { clock, server, session, delay, read };
}

describe('a session retries a denied request with its new token if the 403 arrives', () => {
  it('while the login that replaces a revoked token is still running', async () => {
    const { clock, server, delay, read } = await delayedSession();
    server.killTokens();
    const [deliverDenial, deliverLogin] = [delay('app'), delay('login')];
    const reads = Promise.all([read(), read()]);
    await clock.settle();
    await deliverDenial();
    await deliverLogin();
    expect(await reads).toMatchObject([{ status: 200 }, { status: 200 }]);
  });

  it.each(['service', 'batch'] as const)('for a replaced %s token that is still valid', async type => {
    const { server, session, delay, read } = await delayedSession(type);
    session.hold();
    const deliver = delay('denied');
    const denied = failure(read('denied'));
    await session.login();
    await deliver();
    expect([(await denied).code, server.count('GET secret/data/denied')]).toEqual(['PERMISSION_DENIED', 2]);
  });

  it('after a process freeze in which the token has expired', async () => {
    const { clock, server, delay, read } = await delayedSession();
    server.killTokens();
    const deliver = delay('app');
    const reading = read();
    await clock.settle();
    clock.frozenMs = 7_200_000;
    await deliver();
    expect(await reading).toMatchObject({ status: 200 });
  });

  it('during the lookup-self for an earlier 403, and the token expires before that lookup responds', async () => {
    const { clock, server, delay, read } = await delayedSession();
    const [deliverLookup, deliverLogin] = [delay('lookup-self'), delay('login')];
    const denied = failure(read('denied'));
    await clock.settle();
    server.killTokens();
    const reading = read();
    await clock.settle();
    clock.frozenMs = 7_200_000;
    await deliverLookup();
    await deliverLogin();
    expect([await reading, await denied]).toMatchObject([{ status: 200 }, { code: 'PERMISSION_DENIED' }]);
  });
});

describe('the error for a request that gets a 403 again after the session retried it with a new token', () => {
  const plainDenial = { code: 'PERMISSION_DENIED', message: expect.not.stringContaining('cidrs') };

  it('does not blame token_bound_cidrs if session.login(), not a 403, caused the token change', async () => {
    const { server, session, delay, read } = await delayedSession();
    const deliver = delay('denied');
    const denied = failure(read('denied'));
    await session.login();
    server.killTokens();
    await deliver();
    expect(await denied).toMatchObject(plainDenial);
  });

  it('does not blame token_bound_cidrs if the session has no token when the second 403 arrives', async () => {
    const { clock, server, delay, read } = await delayedSession();
    server.killTokens();
    const deliverLogin = delay('login');
    const denied = failure(read());
    await clock.settle();
    server.killTokens();
    const deliverDenial = delay('app');
    await deliverLogin();
    const other = read();
    // After the second invalid token in a row, the next login waits for its backoff.
    await deliverDenial();
    await clock.advance(1000);
    expect([await denied, await other]).toMatchObject([plainDenial, { status: 200 }]);
  });
});
