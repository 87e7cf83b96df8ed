import { VaultClient } from '../../../src/client.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../../src/http/transport.ts';
import type { VirtualClock } from '../../support/virtual-clock.ts';

interface Token {
  readonly text: string;
  readonly accessor: string;
  readonly type: 'service' | 'batch';
  readonly endsMs: number;
  expiresMs: number;
  uses: number;
}

/** How tokens of a login are made. Seconds. */
export interface Role {
  ttl: number;
  maxTtl: number;
  renewable: boolean;
  type: 'service' | 'batch';
  uses: number;
  period: number;
}

export type Fault =
  | { readonly status: number; readonly errors: readonly string[]; readonly headers?: Record<string, string> }
  | { readonly code: 'ECONNREFUSED' | 'ECONNRESET' }
  | { readonly held: number }
  | 'hang';

/**
 * As much of a server as a session talks to, on a clock that the test moves, with faults at will: it is here so that
 * each fault is one line in the test that is about it. What real servers answer is tested on real servers.
 */
export class ScriptedServer {
  readonly clock: VirtualClock;
  readonly role: Role = { ttl: 3600, maxTtl: 14_400, renewable: true, type: 'service', uses: 0, period: 0 };
  readonly roleId = 'canary-role-id-7f31';
  readonly secretIds: Set<string> = new Set(['canary-secret-id-1']);
  readonly tokens: Map<string, Token> = new Map();
  readonly log: { readonly atMs: number; readonly what: string; readonly status: number | string }[] = [];
  readonly revoked: string[] = [];
  /** Gives a fault for a request, or `undefined` to serve it. */
  fault: (what: string) => Fault | undefined = () => undefined;
  readonly secrets: Map<string, { version: number; data: Record<string, unknown> }> = new Map([
    ['app', { version: 1, data: { password: 'first' } }],
  ]);
  plainDenial = 'permission denied';
  #serial = 0;
  #failures = 0;

  constructor(clock: VirtualClock) {
    this.clock = clock;
  }

  client(options: Partial<ConstructorParameters<typeof VaultClient>[0]> = {}): VaultClient {
    return new VaultClient({
      address: 'http://127.0.0.1:8200',
      transport: this.transport,
      clock: this.clock,
      random: () => 0.5,
      retry: { attempts: 1 },
      ...options,
    });
  }

  count(what: string): number {
    return this.log.filter(entry => entry.what === what).length;
  }

  alive(): Token[] {
    return [...this.tokens.values()].filter(token => this.#works(token));
  }

  /** As `revoke-prefix` does. */
  killTokens(): void {
    this.tokens.clear();
  }

  readonly transport: Transport = async request => {
    const path = request.path.replace(/^\/v1\//, '').replace(/\?.*$/, '');
    const what = `${request.method} ${path}`;
    const fault = this.fault(what);
    if (fault === 'hang') {
      this.#note(what, 'hang');
      return await new Promise((_resolve, reject) => {
        request.signal?.addEventListener('abort', () => reject(request.signal?.reason), { once: true });
      });
    }
    if (fault !== undefined && 'code' in fault) {
      this.#note(what, fault.code);
      throw Object.assign(new Error(fault.code), { code: fault.code });
    }
    if (fault !== undefined && 'held' in fault) {
      this.#note(what, 'held');
      return response(heldBack(path, fault.held));
    }
    const answer =
      fault === undefined
        ? this.#serve(request, path)
        : { status: fault.status, body: { errors: fault.errors }, headers: fault.headers };
    this.#note(what, answer.status);
    return response(answer);
  };

  #serve(request: TransportRequest, path: string): Answer {
    const body =
      typeof request.body === 'string' ? (JSON.parse(request.body) as Record<string, unknown>) : {};
    if (path === 'auth/approle/login')
      return request.method === 'POST' ? this.#login(body) : refusal(500, 'missing role_id');
    const token = this.tokens.get(request.headers['X-Vault-Token'] ?? '');
    if (token === undefined || !this.#works(token)) return refusal(403, this.plainDenial);
    if (token.uses > 0 && --token.uses === 0) this.tokens.delete(token.text);
    switch (`${request.method} ${path}`) {
      case 'POST auth/token/renew-self':
        return this.#renew(token, body['increment']);
      case 'GET auth/token/lookup-self':
        return {
          status: 200,
          body: {
            data: {
              id: token.text,
              accessor: token.accessor,
              ttl: Number.isFinite(token.expiresMs)
                ? Math.floor((token.expiresMs - this.clock.monotonicMs()) / 1000)
                : 0,
              renewable: this.role.renewable,
              type: token.type,
              policies: ['app'],
              entity_id: 'entity-1',
              num_uses: this.tokens.has(token.text) ? token.uses : -1,
            },
          },
        };
      case 'POST auth/token/revoke-self':
        this.revoked.push(token.accessor);
        this.tokens.delete(token.text);
        return { status: 204 };
      case 'POST sys/leases/renew':
        return { status: 200, body: { lease_id: body['lease_id'], lease_duration: 60, renewable: true } };
      case 'POST sys/leases/revoke':
        return { status: 204 };
    }
    if (path.startsWith('secret/data/denied')) {
      return refusal(403, '1 error occurred:\n\t* permission denied\n\n');
    }
    if (path.startsWith('secret/data/')) return this.#secret(request.method, path.slice(12), body);
    return refusal(404);
  }

  #secret(method: string, name: string, body: Record<string, unknown>): Answer {
    const known = this.secrets.get(name);
    if (method === 'POST') {
      const version = (known?.version ?? 0) + 1;
      this.secrets.set(name, { version, data: body['data'] as Record<string, unknown> });
      return { status: 200, body: { data: { version } } };
    }
    if (method === 'DELETE') {
      this.secrets.delete(name);
      return { status: 204 };
    }
    if (known === undefined) return refusal(404);
    const { version, data } = known;
    const metadata = { version, created_time: '', deletion_time: '', destroyed: false };
    return { status: 200, body: { data: { data, metadata } } };
  }

  #login(body: Record<string, unknown>): Answer {
    if (this.#failures >= 5) return refusal(403, 'permission denied');
    if (body['role_id'] !== this.roleId || !this.secretIds.has(String(body['secret_id']))) {
      this.#failures++;
      return refusal(400, 'invalid role or secret ID');
    }
    const { ttl, maxTtl, renewable, type, uses, period } = this.role;
    const serial = ++this.#serial;
    const nowMs = this.clock.monotonicMs();
    const seconds = period > 0 ? period : ttl;
    const token: Token = {
      text: `s.canary-token-${serial}`,
      accessor: type === 'batch' ? '' : `accessor-${serial}`,
      type,
      endsMs: period > 0 || maxTtl === 0 ? Number.POSITIVE_INFINITY : nowMs + maxTtl * 1000,
      expiresMs: seconds === 0 ? Number.POSITIVE_INFINITY : nowMs + seconds * 1000,
      uses,
    };
    this.tokens.set(token.text, token);
    return { status: 200, body: { auth: this.#auth(token, seconds, renewable && type !== 'batch') } };
  }

  #renew(token: Token, increment: unknown): Answer {
    if (token.type === 'batch') return refusal(400, 'batch tokens cannot be renewed');
    if (!this.role.renewable) return refusal(400, 'lease is not renewable');
    const nowMs = this.clock.monotonicMs();
    const asked =
      this.role.period || (increment === undefined ? this.role.ttl : Number.parseInt(String(increment), 10));
    const seconds = Math.min(asked, Math.floor((token.endsMs - nowMs) / 1000));
    token.expiresMs = nowMs + seconds * 1000;
    return { status: 200, body: { auth: this.#auth(token, seconds, true) } };
  }

  #auth(token: Token, seconds: number, renewable: boolean): object {
    return {
      client_token: token.text,
      accessor: token.accessor,
      policies: ['app', 'default'],
      lease_duration: seconds,
      renewable,
      entity_id: 'entity-1',
      token_type: token.type,
      num_uses: token.uses,
      orphan: true,
    };
  }

  #works(token: Token): boolean {
    return this.clock.monotonicMs() < Math.min(token.expiresMs, token.endsMs);
  }

  #note(what: string, status: number | string): void {
    this.log.push({ atMs: this.clock.monotonicMs(), what, status });
  }
}

interface Answer {
  readonly status: number;
  readonly body?: object;
  readonly headers?: Record<string, string> | undefined;
}

/** As a control group answers: 200, and a wrap in place of the answer. */
function heldBack(creation_path: string, serial: number): Answer {
  const token = `s.canary-wrapping-token-${serial}`;
  const wrap_info = { token, accessor: `approval-${serial}`, ttl: 600, creation_time: '', creation_path };
  return { status: 200, body: { data: null, wrap_info } };
}

function refusal(status: number, ...errors: string[]): Answer {
  return { status, body: { errors } };
}

function response({ status, body, headers = {} }: Answer): TransportResponse {
  return {
    status,
    header: name => headers[name] ?? (name === 'content-type' ? 'application/json' : undefined),
    text: async () => (body === undefined ? '' : JSON.stringify(body)),
    stream: () => new ReadableStream<Uint8Array>(),
  };
}
