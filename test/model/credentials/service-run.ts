import { certificate } from '../../../src/engines/index.ts';
import { isVaultError, type Session } from '../../../src/index.ts';
import { LeaseSet, watchSecret } from '../../../src/secrets/index.ts';
import { Chance } from '../fake/chance.ts';
import { type Consumer, startOtherPool, startPgPool, type User } from './consumers.ts';
import { DeploymentTool } from './deployment-tool.ts';
import { type Server, World } from './world.ts';

/** A token, a lease or a certificate under test. Credentials are identified by their names in `World`. */
interface Subject {
  readonly kind: 'token' | 'lease' | 'certificate';
  current(): string;
  usable(): boolean;
  ready(): Promise<string>;
  onChange?(listener: (name: string) => Promise<void>): void;
}

export const incidents = {
  wait: 5,
  login: 3,
  freeze: 2,
  suspend: 2,
  setClock: 1,
  outage: 1,
  revoke: 1,
  ready: 2,
  forgetUser: 2,
  expireUser: 1,
  rotateSecretId: 2,
  staleStandby: 1,
};

/** If working credentials are available, the service uses them within this time. */
const recoveryMs = 60_000;

/** One run of a service under random failures. */
export class ServiceRun {
  /** The invariants that were violated. */
  readonly broken: Set<string> = new Set();
  /** The situations that occurred, to show that the runs cover them. */
  readonly met: Set<string> = new Set();
  readonly #chance: Chance;
  readonly #server: Server;
  readonly #world: World;
  readonly #tool: DeploymentTool;
  readonly #consumers: Consumer[] = [];
  /** The values that the watch has reported, and the last one that was written. */
  readonly #setting = { seen: [] as number[], written: 0 };
  readonly #subjects: Subject[] = [];
  readonly #listeners: { readonly subject: Subject; has: string; taking?: string | undefined }[] = [];
  #unreported = 0;
  #waiting = 0;
  #calm = false;
  #isDegraded = (): boolean => false;
  /** Counts the failures that may invalidate a credential while it is in use. */
  #disruptions = 0;

  constructor(server: Server, seed: number) {
    this.#server = server;
    this.#tool = new DeploymentTool(server);
    this.#chance = new Chance(seed);
    const jitter = new Chance(-seed);
    this.#world = new World(server, () => jitter.next());
  }

  async play(): Promise<void> {
    const world = this.#world;
    world.caches = this.#chance.odds(0.3);
    if (world.caches) this.met.add('cache');
    await this.#tool.deliver('1h');
    const session = await world.openSession(this.#tool.method);
    const leases = await this.#start(session);
    await this.#startConsumers(session, leases);
    world.latencyMs = this.#chance.pick([0, 0, 200]);
    world.onRevoked = names => this.#checkUnused(names);
    for (let count = 0; count < 8; count++) {
      await this.#incident(session);
      // Not always: a check makes the SDK catch up, which it also has to do by itself.
      if (this.#chance.odds(0.7)) this.#checkClaims();
      await world.clock.advance(this.#chance.pick([0, 100, 300]));
    }
    await this.#recover();
    world.onRevoked = () => {};
    for (const consumer of this.#consumers) void consumer.stop();
    await leases.close();
    await session.close();
    await world.clock.advance(6000);
    this.#expect(!world.alive().some(name => name.startsWith('user-')), 'no user is left at the end');
    world.clock.freeze(200_000);
  }

  async #start(session: Session): Promise<LeaseSet> {
    this.#isDegraded = () => session.health().state === 'degraded';
    let accessor = this.#world.issued[0] as string;
    session.onEvent(event => {
      if (event.type === 'login') accessor = event.accessor;
    });
    this.#add({
      kind: 'token',
      current: () => accessor,
      usable: () => session.health().ready,
      ready: () => session.vault.write('sys/capabilities-self', { paths: ['pki'] }).then(() => accessor),
    });
    const onError = (): void => void this.#unreported--;
    const leases = new LeaseSet(this.#chance.pick([session, session.vault]));
    const lease = await leases.issue<{ username: string }>('database/creds/app');
    this.#add({
      kind: 'lease',
      current: () => lease.data.username,
      usable: () => lease.usable,
      ready: async () => (await lease.ready()).username,
      onChange: listener => lease.onChange(({ username }) => listener(username), { onError }),
    });
    if (this.#chance.odds(0.7)) return leases; // Generating keys takes most of the time.
    const role = this.#chance.pick(['plain', 'leased']);
    this.met.add(`${role} certificate`);
    const tls = await certificate(session, { role, request: { common_name: 'localhost' } });
    this.#add({
      kind: 'certificate',
      current: () => tls.current.serialNumber,
      usable: () => tls.health().ready,
      ready: async () => (await tls.ready()).serialNumber,
      onChange: listener => tls.onChange(({ serialNumber }) => listener(serialNumber), { onError }),
    });
    return leases;
  }

  async #startConsumers(session: Session, leases: LeaseSet): Promise<void> {
    // Not always, because steady load makes the product catch up, which it also has to do by itself.
    for (const start of this.#chance.some([startPgPool, startOtherPool], this.#chance.below(3))) {
      const user: User = await leases.issue('database/creds/app');
      this.#consumers.push(start(this.#world, user));
    }
    await this.#writeSetting();
    const onChange = (secret?: { data: { value: number } }): void =>
      void this.#setting.seen.push(secret?.data.value ?? Number.NaN);
    const watched = { mount: 'secret', path: 'setting', onChange };
    onChange((await watchSecret(session, watched, { onError() {} })).current);
  }

  async #writeSetting(): Promise<void> {
    await this.#server.root.kv('secret').write('setting', { value: ++this.#setting.written });
  }

  #add(subject: Subject): void {
    this.#subjects.push(subject);
    const count = subject.onChange === undefined ? 0 : this.#chance.below(3);
    for (let index = 0; index < count; index++) this.#listen(subject);
  }

  #listen(subject: Subject): void {
    const { clock, issued } = this.#world;
    const { kind } = subject;
    const listener = { subject, has: subject.current(), taking: undefined as string | undefined };
    this.#listeners.push(listener);
    subject.onChange?.(async name => {
      this.#expect(listener.taking === undefined, `${kind}: calls of a listener do not overlap`);
      listener.taking = name;
      if (!this.#calm) await clock.sleep(this.#chance.pick([0, 500, 8000]));
      listener.taking = undefined;
      if (!this.#calm && this.#chance.odds(0.3)) {
        this.met.add(`${kind}: failed listener`);
        this.#unreported++;
        throw new Error('too many connections');
      }
      this.#expect(issued.indexOf(name) > issued.indexOf(listener.has), `${kind}: changes arrive in order`);
      listener.has = name;
    });
  }

  async #incident(session: Session): Promise<void> {
    const world = this.#world;
    const { clock } = world;
    const chance = this.#chance;
    const incident = chance.weighted(incidents);
    this.met.add(incident);
    if (!['wait', 'login', 'ready', 'staleStandby'].includes(incident)) this.#disruptions++;
    switch (incident) {
      case 'wait':
        return await clock.advance(chance.below(45_000));
      case 'login':
        return void session.login().catch(() => {});
      case 'freeze':
      case 'suspend':
        clock[incident](3000 + chance.below(chance.pick([40_000, 200_000])));
        if (chance.odds(0.3)) void this.#awaitReady(chance.pick(this.#subjects));
        return;
      case 'setClock':
        // A step back and a suspend cancel out, unless the clocks are read between them.
        this.#checkClaims();
        clock.aheadMs = clock.aheadMs === 0 ? 5000 + chance.below(70_000) : 0;
        return this.#checkClaims();
      case 'outage':
        world.unreachable = !world.unreachable;
        return;
      case 'revoke':
        return await world.revokeTokenOf((this.#subjects[0] as Subject).current());
      case 'ready':
        return void this.#awaitReady(chance.pick(this.#subjects));
      case 'forgetUser':
      case 'expireUser':
        for (const { kind, user, disconnect } of this.#consumers) {
          this.met.add(`${kind}: ${incident}`);
          if (incident === 'forgetUser') world.forget(user.data.username);
          else world.expiredInDatabase.add(user.data.username);
          if (chance.odds(0.5)) disconnect();
        }
        return await this.#expectQueries();
      case 'rotateSecretId':
        // A login that is in flight may still carry the old secret ID.
        await clock.advance(1000);
        // A wrapping token that expires during an outage could not be unwrapped.
        await this.#tool.deliver(world.unreachable ? '1h' : '10s');
        // The session leaves the token alone for half of its TTL.
        return await clock.advance(6000);
      case 'staleStandby':
        await this.#writeSetting();
        await clock.advance(11_000);
        world.staleUntilMs = clock.monotonicMs() + chance.below(30_000);
        return;
    }
  }

  /** The users' TTL is so short that their regular replacement would hide a slow recovery in the end. */
  async #expectQueries(): Promise<void> {
    const { clock, unreachable } = this.#world;
    if (unreachable || this.#chance.odds(0.5)) return;
    const fromMs = clock.monotonicMs();
    const failing = (): Consumer[] => this.#consumers.filter(({ workedMs }) => workedMs <= fromMs);
    while (failing().length > 0 && clock.monotonicMs() - fromMs < recoveryMs) await clock.advance(1000);
    for (const { kind } of failing())
      this.#expect(false, `${kind}: it uses working credentials within a minute`);
  }

  async #awaitReady(subject: Subject): Promise<void> {
    const { kind } = subject;
    const rule = `${kind}: an awaited credential works`;
    this.#waiting++;
    try {
      const name = await subject.ready();
      this.met.add(`${kind}: awaited`);
      // For a token, the response to its request is the proof.
      if (kind !== 'token') this.#expect(this.#mayWork(name), rule);
      if (kind === 'lease') void this.#useLater(name);
    } catch (error) {
      const hasReason = this.met.has('outage') || (kind === 'token' && !this.#calm);
      this.#expect(isVaultError(error) && hasReason, rule);
    }
    this.#waiting--;
  }

  /** The call that has awaited the credentials does something else first. */
  async #useLater(name: string): Promise<void> {
    const disruptions = this.#disruptions;
    // Just after an outage, the token may expire before its next renewal is attempted.
    if (this.#world.unreachable || this.#world.unannounced(name) || this.#isDegraded()) return;
    await this.#world.clock.sleep(1500);
    if (disruptions !== this.#disruptions) return;
    this.met.add('lease: used later');
    this.#expect(this.#mayWork(name), 'lease: an awaited credential still works when its caller uses it');
  }

  #mayWork(name: string): boolean {
    return this.#world.alive().includes(name) || this.#world.unannounced(name);
  }

  #checkClaims(): void {
    const alive = this.#world.alive();
    for (const subject of this.#chance.some(this.#subjects, 3)) {
      const usable = subject.usable();
      const name = subject.current();
      const works = alive.includes(name) || this.#world.unannounced(name);
      if (!works) this.met.add(`${subject.kind}: dead`);
      this.#expect(works || !usable, `${subject.kind}: only a working credential is reported as usable`);
    }
  }

  #checkUnused(revoked: readonly string[]): void {
    if (revoked.length > 0) this.met.add('revocation');
    for (const subject of this.#subjects) {
      const listeners = this.#listeners.filter(listener => listener.subject === subject);
      const used = [subject.current(), ...listeners.flatMap(({ has, taking }) => [has, taking])];
      this.#expect(!revoked.some(name => used.includes(name)), `${subject.kind}: nothing in use is revoked`);
    }
  }

  async #recover(): Promise<void> {
    const world = this.#world;
    this.#calm = true;
    world.unreachable = false;
    world.latencyMs = 0;
    await this.#writeSetting();
    await world.clock.advance(recoveryMs);
    for (const { kind, workedMs } of this.#consumers) {
      const works = world.clock.monotonicMs() - workedMs < 5000;
      this.#expect(works, `${kind}: it uses working credentials within a minute`);
    }
    const { seen, written } = this.#setting;
    this.#expect(
      seen.join() === Array.from({ length: written }, (_, index) => index + 1).join(),
      'a watch reports each version once, in order',
    );
    this.#expect(world.rejectedLogins === 0, 'a replaced secret ID is not sent');
    await world.clock.advance(5000);
    const alive = world.alive();
    for (const { subject, has } of this.#listeners) {
      this.#expect(alive.includes(has), `${subject.kind}: every listener ends up with a working credential`);
    }
    for (const subject of this.#subjects) {
      this.#expect(
        alive.includes(subject.current()) && subject.usable(),
        `${subject.kind}: it recovers by itself`,
      );
    }
    this.#expect(this.#unreported === 0, 'each failure of a listener is reported');
    this.#expect(this.#waiting === 0, 'no call waits forever');
  }

  #expect(holds: boolean, rule: string): void {
    if (!holds) this.broken.add(rule);
  }
}
