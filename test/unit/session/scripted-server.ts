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

/** The settings of the tokens that a login creates. Times are in seconds. */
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
 * The part of a server that a session uses, on a virtual clock. A test injects each fault with one line. The
 * responses of real servers are tested on real servers.
 */
export class ScriptedServer {
  readonly clock: VirtualClock;
  readonly role: Role = { ttl: 3600, maxTtl: 14_400, renewable: true, type: 'service', uses: 0, period: 0 };
  readonly roleId = 'canary-role-id-7f31';
  readonly secretIds: Set<string> = new Set(['canary-secret-id-1']);
  readonly tokens: Map<string, Token> = new Map();
  readonly log: { readonly atMs: number; readonly what: string; readonly status: number | string }[] = [];
  readonly revoked: string[] = [];
  /** Returns a fault for a request, or `undefined` to serve it. */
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
    const reply =
      fault === undefined
        ? this.#serve(request, path)
        : { status: fault.status, body: { errors: fault.errors }, headers: fault.headers };
    this.#note(what, reply.status);
    return response(reply);
  };

  #serve(request: TransportRequest, path: string): Reply {
    const body =
      typeof request.body === 'string' ? (JSON.parse(request.body) as Record<string, unknown>) : {};
    if (path === 'auth/approle/login')
      return request.method === 'POST' ? this.#login(body) : errorReply(500, 'missing role_id');
    const token = this.tokens.get(request.headers['X-Vault-Token'] ?? '');
    if (token === undefined || !this.#works(token)) return errorReply(403, this.plainDenial);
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
      return errorReply(403, '1 error occurred:\n\t* permission denied\n\n');
    }
    if (path.startsWith('secret/data/')) return this.#secret(request.method, path.slice(12), body);
    return errorReply(404);
  }

  #secret(method: string, name: string, body: Record<string, unknown>): Reply {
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
    if (known === undefined) return errorReply(404);
    const { version, data } = known;
    const metadata = { version, created_time: '', deletion_time: '', destroyed: false };
    return { status: 200, body: { data: { data, metadata } } };
  }

  #login(body: Record<string, unknown>): Reply {
    if (this.#failures >= 5) return errorReply(403, 'permission denied');
    if (body['role_id'] !== this.roleId || !this.secretIds.has(String(body['secret_id']))) {
      this.#failures++;
      return errorReply(400, 'invalid role or secret ID');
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

  #renew(token: Token, increment: unknown): Reply {
    if (token.type === 'batch') return errorReply(400, 'batch tokens cannot be renewed');
    if (!this.role.renewable) return errorReply(400, 'lease is not renewable');
    const nowMs = this.clock.monotonicMs();
    const requested =
      this.role.period || (increment === undefined ? this.role.ttl : Number.parseInt(String(increment), 10));
    const seconds = Math.min(requested, Math.floor((token.endsMs - nowMs) / 1000));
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

interface Reply {
  readonly status: number;
  readonly body?: object;
  readonly headers?: Record<string, string> | undefined;
}

/** The response of a control group: status 200, with a wrapping token in place of the data. */
function heldBack(creation_path: string, serial: number): Reply {
  const token = `s.canary-wrapping-token-${serial}`;
  const wrap_info = { token, accessor: `approval-${serial}`, ttl: 600, creation_time: '', creation_path };
  return { status: 200, body: { data: null, wrap_info } };
}

function errorReply(status: number, ...errors: string[]): Reply {
  return { status, body: { errors } };
}

function response({ status, body, headers = {} }: Reply): TransportResponse {
  return {
    status,
    header: name => headers[name] ?? (name === 'content-type' ? 'application/json' : undefined),
    text: async () => (body === undefined ? '' : JSON.stringify(body)),
    stream: () => new ReadableStream<Uint8Array>(),
  };
}
