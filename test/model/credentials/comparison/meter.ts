import type { TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import type { FakeVault } from '../../../../src/testing/index.ts';
import { type Costs, noCosts } from './costs.ts';
import { Gateway } from './gateway.ts';
import type { History } from './history.ts';

type Margin = 'tokenMarginMs' | 'handleMarginMs';

const refused = Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });

/** The network between a service and the server. It counts there, so that no build reports on itself. */
export class Meter {
  readonly costs: Costs;
  readonly gateway: Gateway;
  /** The number of outages of Vault that are under way. */
  outages = 0;
  readonly #fake: FakeVault;
  readonly #history: History;
  readonly #startMs: number;
  readonly #expiries = new Map<Margin, number>();
  readonly #entries: { readonly text: string; readonly atMs: number; untilMs: number; count: number }[] = [];

  constructor(fake: FakeVault, history: History) {
    this.costs = noCosts(history);
    this.gateway = new Gateway(history);
    this.#fake = fake;
    this.#history = history;
    this.#startMs = fake.clock.now();
  }

  get timeline(): string[] {
    return this.#entries.map(
      ({ text, atMs, untilMs, count }) =>
        `${timeOf(atMs)} ${text}${count > 1 ? ` (${count} times until ${timeOf(untilMs)})` : ''}`,
    );
  }

  /** Adds an entry to the timeline, or counts it if it repeats one of the last two. */
  note(text: string): void {
    const atMs = this.#fake.clock.now() - this.#startMs;
    const same = this.#entries.slice(-2).find(entry => entry.text === text);
    if (same === undefined) this.#entries.push({ text, atMs, untilMs: atMs, count: 1 });
    else Object.assign(same, { untilMs: atMs, count: same.count + 1 });
  }

  /** Records how close the newest token and credential are to their expiry. */
  measureMargins(): void {
    for (const [margin, expiresMs] of this.#expiries)
      this.costs[margin] = Math.max(0, Math.min(this.costs[margin], expiresMs - this.#fake.clock.now()));
  }

  async send(request: TransportRequest): Promise<TransportResponse> {
    if (this.outages > 0) throw refused;
    if (this.gateway.rejects(request)) {
      this.costs.gatewayDenials++;
      this.note('the gateway responds with 401');
      return {
        status: 401,
        header: () => undefined,
        text: async () => 'Unauthorized',
        stream: () => new ReadableStream(),
      };
    }
    const response = await this.#fake.transport(request);
    const text = await response.text();
    const { warnings: _, ...body } = JSON.parse(text || '{}');
    this.#count(request, response.status, body);
    return {
      status: response.status,
      header: name => response.header(name),
      text: async () => (text && this.#history.dropsWarnings ? JSON.stringify(body) : text),
      stream: () => response.stream(),
    };
  }

  #count({ method, path, headers }: TransportRequest, status: number, body: object): void {
    const { auth, data, lease_id, lease_duration } = Object(body);
    const { costs } = this;
    const nowMs = this.#fake.clock.now();
    this.note(`${method} ${path.slice('/v1/'.length)}: ${status}`);
    // A path that needs no token does not spend a use of one.
    const spendsUse = status !== 403 && path !== '/v1/identity/oidc/.well-known/keys';
    if (spendsUse && Object.keys(headers).some(name => /^x-vault-token$/i.test(name))) costs.tokenUses++;
    if (method !== 'GET' && path.includes('/login')) costs[auth ? 'logins' : 'failedLogins']++;
    if (status === 400 && this.#history.login === 'ldap' && path.includes('/auth/')) costs.failedBinds++;
    if ((lease_id && data) || data?.certificate) costs.issued++;
    this.measureMargins();
    if (auth) this.#expiries.set('tokenMarginMs', nowMs + auth.lease_duration * 1000);
    if (data?.expire_time && path.endsWith('-self'))
      this.#expiries.set('tokenMarginMs', Date.parse(data.expire_time));
    if (lease_id) this.#expiries.set('handleMarginMs', nowMs + lease_duration * 1000);
    if (data?.certificate) this.#expiries.set('handleMarginMs', data.expiration * 1000);
  }
}

function timeOf(ms: number): string {
  return `${Math.floor(ms / 3_600_000)}${new Date(ms).toISOString().slice(13, 23)}`;
}
