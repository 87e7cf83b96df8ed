import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { type AuthMethod, appRole, openSession, type SessionEvent, tokenMethod } from '../../../src/index.ts';
import type { CredentialContext } from '../../../src/session/methods/credential-source.ts';
import { firstOf, wrappedSecretId } from '../../../src/session/methods/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const minute = 60_000;

/** A role, a deployment tool that rotates its secret_id, and a service that gets the wrapping tokens. */
async function deployment({ notifies = true, uses = 0, skewMs = 0 } = {}) {
  const clock = new VirtualClock();
  const fake = createFakeVault({ now: () => clock.nowMs() + skewMs, seed: 7, rootToken: 'root' });
  clock.onMove = () => fake.clock.advance(0);
  const options = { address: 'http://127.0.0.1:8200', clock, random: () => 0.5 };
  const root = new VaultClient({ ...options, transport: fake.transport, token: 'root' });
  await root.sys.auth.enable('approle', { type: 'approle' });
  const roles = root.auth.approle();
  await roles.writeRole('app', { token_ttl: '1h', secret_id_num_uses: uses });

  const sent: string[] = [];
  const network = { around: (_name: string, send: () => ReturnType<Transport>) => send() };
  const transport: Transport = request => {
    const name = request.path.split('/').at(-1) as string;
    return network.around(name, async () => {
      const response = await fake.transport(request);
      sent.push(`${name} ${response.status}`);
      return response;
    });
  };

  const listeners = new Set<() => void>();
  const file = { accepted: vi.fn(), read: (_context: CredentialContext): string | Promise<string> => '' };
  const notify = (): void => {
    for (const listener of listeners) listener();
  };
  const write = (text: string | Promise<string>): void => {
    file.read = () => text;
    notify();
  };
  const watch = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const wrap = async () => (await roles.createWrappedSecretId('app', {}, { ttl: '5m' })).token;
  const rotate = async (): Promise<string> => {
    for (const accessor of await roles.listSecretIdAccessors('app'))
      await root.write('auth/approle/role/app/secret-id-accessor/destroy', { secret_id_accessor: accessor });
    const token = await wrap();
    write(token);
    return token;
  };
  await rotate();
  const read = (context: CredentialContext) => file.read(context);
  const wrappingToken = notifies ? { read, watch, accepted: file.accepted } : read;
  const roleId = await roles.readRoleId('app');
  const newProcess = () => appRole({ roleId, secretId: wrappedSecretId({ wrappingToken, role: 'app' }) });
  const method = newProcess();

  const events: SessionEvent[] = [];
  const open = async (login: AuthMethod = method) => {
    const session = await openSession(new VaultClient({ ...options, transport }), login);
    session.onEvent(event => events.push(event));
    onTestFinished(() => session.close());
    return session;
  };
  const count = (entry: string): number => sent.filter(each => each.startsWith(entry)).length;
  const skipped = () => events.flatMap(event => (event.type === 'method-skipped' ? event.message : []));
  return {
    clock,
    root,
    network,
    file,
    notify,
    write,
    wrap,
    rotate,
    method,
    newProcess,
    open,
    count,
    events,
    skipped,
  };
}

const failWith = (code: string): Promise<never> => Promise.reject(Object.assign(new Error(code), { code }));

describe('a new wrapping token for the secret_id of an open session', () => {
  it('is unwrapped before it expires, and its one-use secret_id is kept for the next login', async () => {
    const { clock, open, rotate, count, events } = await deployment({ uses: 1 });
    const session = await open();
    await rotate();
    await clock.advance(10 * minute);
    expect([count('unwrap'), events.map(({ type }) => type)]).toEqual([2, ['credentials-changed']]);
    await session.login();
    expect([count('login 200'), count('login')]).toEqual([2, 2]);
  });

  it.each([true, false])(
    'that was tampered with fails one login with WRAP_TAMPERED (watched: %s)',
    async notifies => {
      const { clock, root, open, write, events } = await deployment({ notifies, uses: 1 });
      await open();
      write((await root.sys.wrapping.wrap({ secret_id: 'stolen' }, { ttl: '24h' })).token);
      await clock.advance(minute);
      await root.write('sys/leases/revoke-prefix/auth/approle/login');
      await clock.advance(120 * minute);
      const codes = events.flatMap(event => (event.type === 'login-failed' ? event.code : []));
      expect(codes.filter(code => code === 'WRAP_TAMPERED')).toHaveLength(1);
    },
  );

  it('from a function is unwrapped at the next login, which does not send the old secret_id', async () => {
    const { open, rotate, count } = await deployment({ notifies: false });
    const session = await open();
    await rotate();
    await session.login();
    expect([count('login 200'), count('login')]).toEqual([2, 2]);
  });

  it('is unwrapped once for all sessions that share the login method', async () => {
    const { clock, open, rotate, count, skipped } = await deployment();
    const sessions = await Promise.all([open(), open(), open()]);
    await rotate();
    await sessions[0].close();
    await clock.advance(10 * minute);
    await Promise.all([sessions[1].login(), sessions[2].login()]);
    expect([count('unwrap'), count('login 400'), skipped()]).toEqual([2, 0, []]);
  });

  it('is unwrapped even while firstOf still uses an earlier login method', async () => {
    const { clock, root, open, method, rotate, count } = await deployment();
    const { client_token } = await root.auth.token.create({ policies: ['default'], ttl: '1h' });
    const session = await open(firstOf(tokenMethod(client_token), method));
    await clock.advance(2 * minute);
    expect(count('unwrap')).toBe(0);
    await clock.advance(minute);
    expect(count('unwrap')).toBe(1);
    await rotate();
    await clock.advance(10 * minute);
    await root.auth.token.revoke(client_token);
    await session.login();
    expect([count('unwrap'), count('login 200')]).toEqual([2, 1]);
  });

  it('is unwrapped after an outage, and the old secret_id is not sent meanwhile', async () => {
    const { clock, open, network, rotate, count, skipped } = await deployment();
    const session = await open();
    network.around = (name, send) => (name === 'lookup' ? failWith('ECONNREFUSED') : send());
    await rotate();
    await expect(session.login()).rejects.toMatchObject({ cause: { code: 'NETWORK' } });
    await clock.advance(4 * minute);
    expect([count('login'), skipped()]).toEqual([1, [expect.stringContaining('still trying')]]);
    network.around = (_name, send) => send();
    await clock.advance(5000);
    expect(count('unwrap 200')).toBe(2);
  });

  it.each([
    ['request', 'is unwrapped after a lookup has shown that it is unused', 2, /still trying/],
    ['response', 'is not unwrapped again', 2, /used already/],
  ])('whose unwrap %s was lost %s', async (lost, _, unwraps, lastEvent) => {
    const { clock, open, network, rotate, count, skipped } = await deployment();
    await open();
    network.around = async (name, send) => {
      if (name !== 'unwrap') return await send();
      network.around = (_name, next) => next();
      if (lost === 'response') await send();
      return await failWith('ECONNRESET');
    };
    await rotate();
    await clock.advance(3 * minute);
    expect([count('unwrap'), count('lookup')]).toEqual([unwraps, 3]);
    expect(skipped().at(-1)).toMatch(lastEvent);
  });

  it('that is invalid is not read again until its source reports a change', async () => {
    const { clock, open, file, write } = await deployment();
    await open();
    write('s.unknown');
    await clock.settle();
    const read = vi.spyOn(file, 'read');
    await clock.advance(minute);
    expect(read).not.toHaveBeenCalled();
  });

  it('is unwrapped after a read of its source has timed out', async () => {
    const { clock, open, file, wrap, write, count } = await deployment();
    await open();
    const token = await wrap();
    write(new Promise<string>(() => {}));
    file.read = () => token;
    await clock.advance(3 * minute);
    expect(count('unwrap 200')).toBe(2);
  });

  it('is unwrapped even after its source has returned a partial token and then an empty one', async () => {
    const { clock, open, file, write, wrap, count } = await deployment();
    await open();
    const token = await wrap();
    write(token.slice(0, 10));
    await clock.advance(1000);
    write('');
    await clock.advance(3 * minute);
    file.read = () => token;
    await clock.advance(5000);
    expect(count('unwrap 200')).toBe(2);
  });

  it('that is forged is reported in an event, and the old secret_id is used as long as it is valid', async () => {
    const { clock, root, open, write, rotate, count, skipped } = await deployment();
    const session = await open();
    const forged = (await root.sys.wrapping.wrap({ secret_id: 'forged' }, { ttl: '5m' })).token;
    write(forged);
    await clock.advance(minute);
    expect(skipped()).toEqual([expect.stringContaining('was created at sys/wrapping/wrap')]);
    await session.login();
    expect([count('lookup'), count('unwrap'), count('login 200')]).toEqual([2, 1, 2]);
    await rotate();
    write(forged);
    await expect(session.login()).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
    await root.auth.token.revoke((await session.currentToken()).reveal());
    await clock.advance(60 * minute);
    await expect(session.currentToken()).rejects.toThrow('was created at sys/wrapping/wrap');
    expect(count('login 400')).toBe(1);
    await rotate();
    await clock.advance(1000);
    expect(session.health().ready).toBe(true);
  });

  it.each([
    ['lookup', 'stays unused', 1],
    ['unwrap', 'is kept for the next session', 2],
  ])('whose session closes during the %s %s', async (during, _, unwraps) => {
    const { clock, open, network, rotate, count } = await deployment();
    const session = await open();
    network.around = async (name, send) => {
      if (name === during) await session.close();
      return await send();
    };
    await rotate();
    await clock.advance(3 * minute);
    expect([count('unwrap'), clock.timers]).toEqual([unwraps, 0]);
    await open();
    expect([count('unwrap'), count('login 400')]).toEqual([2, 0]);
  });
});

describe('a wrapping token in the first half of its TTL', () => {
  it.each([
    [1, 1],
    [3, 2],
  ])('counts a suspend of %i min towards that half', async (minutes, unwraps) => {
    const { clock, open, rotate, count } = await deployment();
    await open();
    await rotate();
    await clock.settle();
    clock.sleepMachine(minutes * minute);
    await clock.advance(10_000);
    expect(count('unwrap 200')).toBe(unwraps);
  });

  it.each([
    ['after the old one has ended', true, []],
    ['beside the old one', false, [expect.stringContaining('used already')]],
  ])('is left for a process that starts %s', async (_, ends, reported) => {
    const { clock, open, rotate, newProcess, count, skipped } = await deployment();
    const old = await open();
    await rotate();
    await clock.advance(2 * minute);
    if (ends) await old.close();
    await open(newProcess());
    await clock.advance(10 * minute);
    expect([count('login 200'), skipped()]).toEqual([2, reported]);
  });

  it.each([
    [0, false, 90],
    [60, true, 89],
    [-60, true, 89],
    [60, false, 150],
    [-60, false, 0],
  ])(
    'that arrives a minute old, with a clock skew of %i min (Date header: %s), is unwrapped after %i s',
    async (skew, hasDate, seconds) => {
      const skewMs = skew * minute;
      const { clock, open, network, wrap, write, notify, count } = await deployment({ skewMs });
      await open();
      network.around = async (_name, send) => {
        const response = await send();
        const date = hasDate ? new Date(clock.nowMs() + skewMs).toUTCString() : undefined;
        const header = response.header.bind(response);
        return Object.assign(response, { header: (name: string) => (name === 'date' ? date : header(name)) });
      };
      const token = await wrap();
      await clock.advance(minute);
      write(token);
      await clock.settle();
      let waited = 0;
      for (; count('unwrap 200') < 2 && waited < 300; waited++) {
        notify(); // Further notifications must not postpone the unwrap.
        await clock.advance(1000);
      }
      expect([waited, count('lookup')]).toEqual([seconds, 2]);
    },
  );

  it('is unwrapped at once if a mocked lookup has no TTL', async () => {
    const { clock, open, network, rotate, count } = await deployment();
    await open();
    const text = async () => '{"data":{"creation_path":"auth/approle/role/app/secret-id"}}';
    network.around = async (name, send) => Object.assign(await send(), name === 'lookup' ? { text } : {});
    await rotate();
    await clock.settle();
    expect([count('lookup'), count('unwrap 200')]).toEqual([2, 2]);
  });

  it('is still left alone after its lookup has failed for a while', async () => {
    const { clock, open, network, rotate, count } = await deployment();
    await open();
    network.around = () => failWith('ECONNREFUSED');
    await rotate();
    await clock.advance(minute);
    network.around = (_name, send) => send();
    await clock.advance(87_000);
    expect(count('unwrap')).toBe(1);
    await clock.advance(4000);
    expect(count('unwrap')).toBe(2);
  });

  describe.each([1, 10])('serves a login after %i min', minutes => {
    it.each([
      ['still returns it', undefined],
      ['fails', () => failWith('ENOENT')],
      ['blocks', () => new Promise<string>(() => {})],
      ['returns an invalid one', () => 's.unknown'],
    ])('if its source %s', async (_, read) => {
      const { clock, open, file, notify, rotate, count } = await deployment();
      const session = await open();
      await rotate();
      await clock.settle();
      file.read = read ?? file.read;
      notify();
      await clock.advance(minutes * minute);
      await Promise.all([session.login(), clock.advance(5000)]);
      expect([count('unwrap'), count('login 200'), count('login')]).toEqual([2, 2, 2]);
    });
  });

  it('gives way to a newer token, even if it falls due during the lookup of that one', async () => {
    const { clock, open, network, rotate, count } = await deployment();
    const session = await open();
    await rotate();
    await clock.advance(147_000);
    network.around = async (name, send) => {
      if (name === 'lookup') await new Promise<void>(resolve => clock.schedule(5000, resolve));
      return await send();
    };
    await rotate();
    await clock.advance(2 * minute);
    expect(count('unwrap')).toBe(1);
    await clock.advance(10 * minute);
    await session.login();
    expect([count('unwrap'), count('login 400')]).toEqual([2, 0]);
  });

  it('is not reported as accepted by a login that was already running', async () => {
    const { clock, open, network, file, wrap, write } = await deployment();
    const session = await open();
    network.around = async (name, send) => {
      if (name === 'login')
        await wrap()
          .then(write)
          .then(() => clock.settle());
      return await send();
    };
    await session.login();
    expect(file.accepted).toHaveBeenCalledTimes(1);
  });
});

it('concurrent logins share a wrapping token that a function creates, also if the unwrap is slow', async () => {
  const { clock, open, file, wrap, network, count } = await deployment({ notifies: false });
  file.read = wrap;
  network.around = async (name, send) => {
    if (name === 'unwrap') await new Promise<void>(resolve => clock.schedule(15_000, resolve));
    return await send();
  };
  await Promise.all([open(), open(), clock.advance(29_000)]);
  expect(count('unwrap')).toBe(1);
});

it.each([
  ['fails', () => failWith('ENOENT')],
  ['blocks', () => new Promise<string>(() => {})],
])('a login reuses the last unwrapped secret_id if reading a new wrapping token %s', async (_, read) => {
  const { clock, open, file, count } = await deployment({ notifies: false });
  const session = await open();
  file.read = read;
  await Promise.all([session.login(), clock.advance(5000)]);
  expect(count('login 200')).toBe(2);
});

it('once wrappedSecretId has a secret_id, it passes isOptional: true when it reads its source of wrapping tokens', async () => {
  const { clock, open, file, wrap, notify } = await deployment();
  const session = await open();
  const token = await wrap();
  const read = vi.spyOn(file, 'read').mockReturnValue(token);
  notify();
  await clock.settle();
  await session.login();
  expect(read.mock.calls).toMatchObject([[{ isOptional: true }], [{ isOptional: true }]]);
});

it('a wrapping token that its source returns too late for one login is still unwrapped for the next login', async () => {
  const { clock, open, file, rotate, count } = await deployment({ notifies: false });
  const session = await open();
  let deliver = (_token: string): void => {};
  const nextMessage = () => new Promise<string>(resolve => (deliver = resolve));
  file.read = nextMessage;
  await Promise.all([session.login(), clock.advance(5000)]);
  deliver(await rotate());
  file.read = nextMessage;
  await clock.advance(10 * minute);
  await Promise.all([session.login(), clock.advance(5000)]);
  expect([count('unwrap 200'), count('login 200'), count('login')]).toEqual([2, 3, 3]);
});

it('an invalid wrapping token is reported in an event even if its source returns it after the login has finished', async () => {
  const { clock, open, file, skipped } = await deployment({ notifies: false });
  const session = await open();
  file.read = () => new Promise<string>(resolve => clock.schedule(4000, () => resolve('s.unknown')));
  await Promise.all([session.login(), clock.advance(5000)]);
  expect(skipped()).toEqual([expect.stringContaining('used already')]);
});
