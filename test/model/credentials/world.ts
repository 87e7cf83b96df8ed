import { pki } from '../../../src/engines/index.ts';
import type { TransportRequest, TransportResponse } from '../../../src/http/transport.ts';
import { type AuthMethod, appRole, openSession, type Session, VaultClient } from '../../../src/index.ts';
import { createFakeVault, type FakeVault } from '../../../src/testing/index.ts';
import { PausingClock } from './pausing-clock.ts';

export interface Server {
  readonly fake: FakeVault;
  readonly root: VaultClient;
  readonly users: Set<string>;
}

/** Tokens live for 60 s and at most 150, users for 40 s and at most 100, certificates for 120 s. */
export async function startServer(): Promise<Server> {
  const fake = createFakeVault({ rootToken: 'root', seed: 1 });
  fake.clock.freeze();
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
  const users = new Set<string>();
  let userCount = 0;
  fake.stubEngine('database', {
    handle() {
      const username = `user-${++userCount}`;
      users.add(username);
      return {
        data: { username, password: 'password' },
        lease: { ttl: '40s', maxTtl: '100s', internal: { username } },
      };
    },
    revoke: ({ internal }) => void users.delete(String(internal['username'])),
  });
  const paths = ['database/creds/app', 'sys/leases/revoke', 'pki/issue/*', 'secret/*'];
  fake.seed({
    policies: { app: paths.map(path => `path "${path}" { capabilities = ["read", "update"] }`).join('\n') },
    approle: {
      app: { role_id: 'app', secret_id: 'app', token_policies: ['app'], token_ttl: 60, token_max_ttl: 150 },
    },
  });
  fake.seed({ kv: { 'secret/setting': { value: 0 } } });
  await root.sys.mounts.enable('pki', { type: 'pki' });
  await pki(root).generateRoot({ common_name: 'Test Root', key_type: 'ec' });
  await pki(root).writeRole('plain', { key_type: 'ec', ttl: 120, no_store: true });
  await pki(root).writeRole('leased', { key_type: 'ec', ttl: 120, generate_lease: true });
  return { fake, root, users };
}

/** The network between one process and the server, and the true state of each credential that passed through it. */
export class World {
  readonly clock: PausingClock;
  readonly vault: VaultClient;
  /** The names of users, serial numbers of certificates and accessors of tokens, in order of issue. */
  readonly issued: string[] = [];
  /** Users whose VALID UNTIL has passed in the database, although their lease is valid. */
  readonly expiredInDatabase: Set<string> = new Set();
  /** The number of logins whose secret ID the server has rejected. */
  rejectedLogins = 0;
  /** While this is in the future, a standby serves the first response that it saw for each path of a secret. */
  staleUntilMs = 0;
  unreachable = false;
  latencyMs = 0;
  /** Caches responses with a token or a lease, as an agent does. */
  caches = false;
  /** Called with the credentials that the process has revoked. */
  onRevoked: (names: readonly string[]) => void = () => {};
  readonly #server: Server;
  readonly #cache = new Map<string, { readonly name: string; readonly buffered: TransportResponse }>();
  /** The token whose revocation or expiry also revokes each credential. */
  readonly #tokens = new Map<string, string>();
  readonly #certificateEnds = new Map<string, number>();
  /** Revoked tokens, until a response has informed the process. */
  readonly #unannounced = new Set<string | undefined>();
  readonly #forgotten = new Set<string>();
  readonly #firstResponses = new Map<string, TransportResponse>();

  constructor(server: Server, random: () => number = () => 0.5) {
    const { fake } = server;
    this.#server = server;
    fake.clock.advance(1000 - (fake.clock.now() % 1000)); // the server rounds to seconds
    this.clock = new PausingClock(fake);
    const transport = (request: TransportRequest) => this.#carry(request);
    this.vault = new VaultClient({ address: fake.url, transport, clock: this.clock, random });
  }

  openSession(method: AuthMethod = appRole({ roleId: 'app', secretId: 'app' })): Promise<Session> {
    return openSession(this.vault, method);
  }

  /** Returns the credentials that work now. */
  alive(): string[] {
    const { fake, users } = this.#server;
    const tokens = fake.inspect.tokens().map(({ id }) => id);
    return this.issued.filter(name => {
      if (name.startsWith('user-')) return users.has(name);
      const token = this.#tokens.get(name);
      const endsMs = this.#certificateEnds.get(name) ?? Number.POSITIVE_INFINITY;
      return fake.clock.now() < endsMs && (token === undefined || tokens.includes(token));
    });
  }

  /** Whether the process cannot know yet that this credential was revoked. */
  unannounced(name: string): boolean {
    return this.#unannounced.has(this.#tokens.get(name)) || this.#forgotten.has(name);
  }

  /** Drops a user in the database, without the server's knowledge. */
  forget(username: string): void {
    if (this.#server.users.delete(username)) this.#forgotten.add(username);
  }

  /** Revokes the token of a credential, as an operator would. */
  async revokeTokenOf(name: string): Promise<void> {
    const token = this.#tokens.get(name);
    if (!this.alive().includes(name)) return;
    this.#unannounced.add(token);
    await this.#server.root.write('auth/token/revoke', { token });
  }

  async #carry(request: TransportRequest): Promise<TransportResponse> {
    if (this.unreachable) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    const headers = Object.entries(request.headers).filter(([name]) => !/index|inconsistent/i.test(name));
    const token = headers.find(([name]) => /^x-vault-token$/i.test(name))?.[1] ?? '';
    const key = JSON.stringify([request.path, headers, request.body]);
    const hit = this.#cache.get(key);
    if (hit !== undefined && this.alive().includes(hit.name)) return hit.buffered;

    const stale = this.clock.monotonicMs() < this.staleUntilMs && this.#firstResponses.get(request.path);
    if (stale) return stale;

    const before = request.path.includes('/revoke') ? this.alive() : undefined;
    const response = await this.#server.fake.transport(request);
    const text = asLoadBalancer(request.path, await response.text());
    const buffered: TransportResponse = {
      status: response.status,
      header: name => response.header(name),
      text: async () => text,
      stream: () => response.stream(),
    };
    if (before !== undefined) {
      const after = this.alive();
      this.onRevoked(before.filter(name => !after.includes(name)));
    }
    if (
      request.path.startsWith('/v1/secret/') &&
      buffered.status === 200 &&
      !this.#firstResponses.has(request.path)
    )
      this.#firstResponses.set(request.path, buffered);
    if (request.path.endsWith('/approle/login') && buffered.status === 400) this.rejectedLogins++;
    const name = this.#note(text, token);
    if (this.caches && name !== undefined && this.#tokens.has(name)) this.#cache.set(key, { name, buffered });
    if (this.latencyMs > 0) await this.clock.sleep(this.latencyMs);
    const revealsRevocation =
      buffered.status === 403 && /(lookup|renew)-self/.test(request.path) && !request.signal?.aborted;
    if (revealsRevocation) this.#unannounced.delete(token);
    return buffered;
  }

  /** Returns the name of the credential in a response. */
  #note(text: string, token: string): string | undefined {
    const { auth, data, lease_id } = JSON.parse(text || '{}');
    const name: string | undefined = auth?.accessor ?? data?.username ?? data?.serial_number;
    if (name === undefined || this.issued.includes(name)) return name;
    this.issued.push(name);
    if (auth || lease_id) this.#tokens.set(name, auth?.client_token ?? token);
    if (data?.expiration) this.#certificateEnds.set(name, data.expiration * 1000);
    return name;
  }
}

/** Makes the address look like a load balancer in front of OpenBao 2.6, whose standbys serve reads. */
function asLoadBalancer(path: string, text: string): string {
  if (path.startsWith('/v1/sys/health')) return JSON.stringify({ ...JSON.parse(text), version: '2.6.2' });
  if (path !== '/v1/sys/leader') return text;
  return JSON.stringify({
    ...JSON.parse(text),
    ha_enabled: true,
    leader_address: 'https://node-1.invalid:8200',
  });
}
