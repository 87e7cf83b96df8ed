import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault, type Fake, type FakeCluster } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { realTime } from '../../../support/fakes.ts';

afterEach(() => vi.useRealTimers());

const hourMs = 3_600_000;

function single() {
  const fake = createFakeVault({ seed: 7 });
  onTestFinished(() => fake[Symbol.asyncDispose]());
  fake.clock.freeze();
  return {
    fake,
    vault: new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root }),
  };
}

function cluster() {
  const { fake, vault } = unsealedCluster({ seed: 7, now: realTime });
  onTestFinished(() => fake[Symbol.asyncDispose]());
  fake.clock.freeze();
  return { fake, vault };
}

async function addRoles(vault: VaultClient, rotation_period = '1h'): Promise<void> {
  await vault.write('sys/mounts/database', { type: 'database' });
  await vault.write('database/config/shop', {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db.invalid/shop',
    allowed_roles: '*',
  });
  await vault.write('database/roles/app', {
    db_name: 'shop',
    creation_statements: 'CREATE',
    default_ttl: '1h',
  });
  await vault.write('database/static-roles/reports', {
    db_name: 'shop',
    username: 'reports',
    rotation_period,
  });
}

/** Creates a static role, and a lease that expires after an hour. */
async function addDatabase(vault: VaultClient, rotationPeriod?: string): Promise<void> {
  await addRoles(vault, rotationPeriod);
  await vault.read('database/creds/app');
}

function changesOf(fake: Fake): string[] {
  const types: string[] = [];
  fake.onDatabaseUser(({ type }) => void types.push(type));
  return types;
}

function addStub(fake: Fake) {
  const revoke = vi.fn();
  fake.stubEngine('queue', { handle: () => ({ data: {}, lease: { ttl: '1h' } }), revoke });
  return revoke;
}

function fail(): never {
  throw new Error('it is down');
}

describe.each([
  ['a single fake', single],
  ['a cluster', cluster],
])('clock.advance on %s', (_, start) => {
  test('revokes and rotates at the due time, not before, and only once', async () => {
    const { fake, vault } = start();
    await addDatabase(vault);
    const changes = changesOf(fake);
    fake.clock.advance(hourMs - 1);
    expect(changes).toEqual([]);
    fake.clock.advance(1);
    expect(changes).toEqual(['revoke', 'rotate']);
    await vault.sys.health();
    expect(changes).toHaveLength(2);
  });

  test("revokes a stub's lease when it or its token expires", async () => {
    const { fake, vault } = start();
    const revoke = addStub(fake);
    const created = await vault.write('auth/token/create', { ttl: '10m' });
    await vault.withToken(created?.auth?.client_token).read('queue/creds');
    await vault.read('queue/creds');
    fake.clock.advance('10m');
    expect(revoke).toHaveBeenCalledTimes(1);
    fake.clock.advance('50m');
    expect(revoke).toHaveBeenCalledTimes(2);
  });

  test('rotates once for each call, to a new password that the server then returns', async () => {
    const { fake, vault } = start();
    await addDatabase(vault, '5s');
    const passwords: string[] = [];
    fake.onDatabaseUser(change => change.type === 'rotate' && passwords.push(change.password));
    for (const step of ['32d', '5s', '5s']) fake.clock.advance(step);
    expect(new Set(passwords).size).toBe(3);
    expect(await vault.read('database/static-creds/reports')).toMatchObject({
      data: { password: passwords[2] },
    });
  });

  test('rotates in a namespace that no request has used since a reset', async () => {
    const { fake, vault } = start();
    await vault.write('sys/namespaces/team', {});
    await addRoles(vault.withNamespace('team'));
    const changes = changesOf(fake);
    fake.reset(fake.mark());
    fake.clock.advance('1h');
    expect(changes).toEqual(['rotate']);
  });
});

describe('revocation and rotation wait', () => {
  test('while the server is sealed', async () => {
    const { fake, vault } = single();
    await addDatabase(vault);
    const changes = changesOf(fake);
    fake.restart();
    fake.clock.advance('2h');
    expect(changes).toEqual([]);
    for (const key of fake.keys.unseal) await vault.sys.unseal({ key });
    fake.clock.advance(0);
    expect(changes).toEqual(['revoke', 'rotate']);
  });

  test('while their namespace is sealed', async () => {
    const { fake, vault } = single();
    const created = await vault.write('sys/namespaces/team', {
      seal: 'seal "shamir" {\nshares = 1\nthreshold = 1\n}',
    });
    const [key] = (created?.data as { key_shares: string[] } | undefined)?.key_shares ?? [];
    await vault.write('sys/namespaces/team/unseal', { key });
    await addRoles(vault.withNamespace('team'));
    await vault.write('sys/namespaces/team/seal', {});
    const changes = changesOf(fake);
    fake.clock.advance('2h');
    expect(changes).toEqual([]);
    await vault.write('sys/namespaces/team/unseal', { key });
    fake.clock.advance(0);
    expect(changes).toEqual(['rotate']);
  });

  test('from the loss of the quorum until the next election', async () => {
    const { fake, vault } = cluster();
    await addDatabase(vault);
    const seen = changesOf(fake);
    fake.onEvent(({ kind }) => seen.push(kind));
    fake.clock.advance(hourMs - 1);
    fake.partition(['node1'], ['node2']);
    fake.clock.advance(1);
    fake.clock.advance('1h');
    fake.heal();
    fake.clock.advance('30s');
    expect(seen).toEqual(['lost-quorum', 'elected', 'revoke', 'rotate']);
  });
});

describe('a listener or stub', () => {
  test('that throws in revoke fails advance, which loses no other lease or client timer', async () => {
    const { fake, vault } = single();
    const revoke = addStub(fake).mockImplementationOnce(fail);
    await vault.read('queue/a');
    await vault.read('queue/b');
    const timer = vi.fn();
    fake.clock.forClient.schedule(hourMs, timer);
    expect(() => fake.clock.advance('1h')).toThrow('it is down');
    expect(timer).toHaveBeenCalledOnce();
    fake.clock.advance(0);
    expect(revoke).toHaveBeenCalledTimes(2);
  });

  test('that fails a rotation is called again after ten seconds', async () => {
    const { fake, vault } = single();
    await addDatabase(vault, '1m');
    const listener = vi.fn().mockImplementationOnce(fail);
    fake.onDatabaseUser(listener);
    fake.clock.advance('1m');
    fake.clock.advance('9s');
    expect(listener).toHaveBeenCalledTimes(1);
    fake.clock.advance('1s');
    expect(listener).toHaveBeenCalledTimes(2);
  });

  test('that inspects the fake and advances its clock sees each change once', async () => {
    const { fake, vault } = cluster();
    await addDatabase(vault, '5s');
    const changes = changesOf(fake);
    fake.onDatabaseUser(() => {
      fake.leader();
      fake.clock.advance('10s');
    });
    fake.clock.advance('1h');
    expect(changes).toEqual(['revoke', 'rotate']);
  });

  test('that advances the clock during a request revokes nothing in the middle of it', async () => {
    const { fake, vault } = single();
    const revoke = addStub(fake);
    await vault.read('queue/creds');
    fake.stubEngine('slow', () => {
      fake.clock.advance('2h');
      return { data: { revoked: revoke.mock.calls.length } };
    });
    expect(await vault.read('slow/x')).toMatchObject({ data: { revoked: 0 } });
  });

  test('that requests a new lease in revoke sees that lease expire too', async () => {
    const { fake, vault } = single();
    const request = () => fake.fetch('/v1/queue/creds', { headers: { 'X-Vault-Token': fake.keys.root } });
    const revoke = addStub(fake).mockImplementationOnce(request);
    await vault.read('queue/creds');
    fake.clock.advance('1h');
    await revoke.mock.results[0]?.value;
    fake.clock.advance('1h');
    expect(revoke).toHaveBeenCalledTimes(2);
  });
});

describe('without advance', () => {
  test('real time revokes and rotates, also for a listener that was added last', async () => {
    const { fake, vault } = single();
    await addDatabase(vault);
    fake.clock.advance(hourMs - 50);
    const changes = changesOf(fake);
    fake.clock.unfreeze();
    await expect.poll(() => changes, { timeout: 30_000 }).toEqual(['revoke', 'rotate']);
  });

  test('real time elects a leader', async () => {
    const { fake } = cluster();
    fake.stepDown();
    fake.clock.unfreeze();
    expect(await new Promise(resolve => fake.onEvent(resolve))).toMatchObject({ kind: 'elected' });
  });

  test('an error of revoke on real time is thrown once, by the next call', async () => {
    const { fake, vault } = single();
    const revoke = addStub(fake).mockImplementation(fail);
    await vault.read('queue/creds');
    fake.clock.advance(hourMs - 1);
    fake.clock.unfreeze();
    await expect.poll(() => revoke, { timeout: 30_000 }).toHaveBeenCalled();
    expect(() => fake.clock.advance(0)).toThrow('it is down');
    expect(() => fake.clock.advance(0)).not.toThrow();
  });

  test('fake timers have no timer to run, and advance(0) catches up with them', async () => {
    vi.useFakeTimers();
    const { fake, vault } = single();
    fake.clock.unfreeze();
    await addDatabase(vault);
    const changes = changesOf(fake);
    const startMs = Date.now();
    await vi.runAllTimersAsync();
    expect([vi.getTimerCount(), Date.now() - startMs, changes]).toEqual([0, 0, []]);
    vi.advanceTimersByTime(hourMs);
    fake.clock.advance(0);
    expect(changes).toEqual(['revoke', 'rotate']);
  });
});

describe('after fake timers have moved the clock', () => {
  test('a restart first runs what was due', async () => {
    vi.useFakeTimers();
    const { fake, vault } = single();
    fake.clock.unfreeze();
    await addDatabase(vault);
    const changes = changesOf(fake);
    vi.advanceTimersByTime(hourMs);
    fake.restart();
    expect(changes).toEqual(['revoke', 'rotate']);
  });

  test('a disposed fake calls no listener', async () => {
    vi.useFakeTimers();
    const { fake, vault } = single();
    fake.clock.unfreeze();
    await addDatabase(vault);
    const changes = changesOf(fake);
    await fake[Symbol.asyncDispose]();
    vi.advanceTimersByTime(hourMs);
    fake.trace();
    expect(changes).toEqual([]);
  });

  test('trace() has the election that was due', () => {
    vi.useFakeTimers();
    const { fake } = cluster();
    fake.clock.unfreeze();
    fake.stepDown();
    vi.advanceTimersByTime(30_000);
    expect(fake.trace().at(-1)?.kind).toBe('elected');
  });
});

describe('seeded IDs are the same whether advance or the next request runs the due work', () => {
  const histories: Record<string, (fake: FakeCluster, pass: (ms: number) => void) => void> = {
    'several rotations'(_, pass) {
      for (let hour = 0; hour < 5; hour++) pass(hourMs);
    },
    'a rotation that a reset undoes'(fake, pass) {
      const mark = fake.mark();
      pass(hourMs);
      fake.reset(mark);
    },
    'an election and a rotation just before a mark'(fake, pass) {
      fake.stepDown();
      pass(hourMs);
      const mark = fake.mark();
      fake.leader();
      fake.reset(mark);
    },
  };

  test.each(Object.entries(histories))('after %s', async (_, history) => {
    async function nextId(usesAdvance: boolean) {
      let nowMs = Date.UTC(2030, 0);
      const { fake, vault, nodeOf, token } = unsealedCluster({ seed: 7, now: () => nowMs });
      await using _fake = fake;
      await addDatabase(vault);
      changesOf(fake);
      history(fake, ms => {
        if (usesAdvance) fake.clock.advance(ms);
        else nowMs += ms;
      });
      const leader = nodeOf(fake.leader()?.id ?? '', { token }).vault;
      return (await leader.read('database/creds/app'))?.lease_id;
    }
    expect(await nextId(true)).toBe(await nextId(false));
  });
});

test('a seed repeats its leaders, IDs, keys and passwords, however often the program polls', async () => {
  async function run(polls: number) {
    const { fake, vault, nodeOf, token, shares } = unsealedCluster({ seed: 7, nodes: 5 });
    await using _fake = fake;
    const users: unknown[] = [];
    fake.onDatabaseUser(change => void users.push(change));
    await addDatabase(vault);
    const mark = fake.mark();
    const created = [];
    for (let round = 0; round < 3; round++) {
      fake.reset(mark);
      for (let poll = 0; poll < polls; poll++) await vault.read('sys/mounts');
      fake.stepDown();
      fake.clock.advance('1h');
      const leader = nodeOf(fake.leader()?.id ?? '', { token }).vault;
      created.push((await leader.auth.token.create({})).accessor);
    }
    return { token, shares, users, created, trace: fake.trace() };
  }
  expect(await run(3)).toEqual(await run(0));
});
