import type { Transport, TransportRequest, TransportResponse } from '../../../src/http/transport.ts';
import type { VirtualClock } from '../../support/virtual-clock.ts';

interface Token {
  expiresMs: number;
  readonly endsMs: number;
}

/**
 * A minimal three-node server for a session. It keeps no log and no expired token, so that any heap growth is the
 * client's.
 */
export class ForgetfulServer {
  readonly nodes: readonly string[] = ['http://n1:8200', 'http://n2:8200', 'http://n3:8200'];
  sealed = false;
  limited = false;
  hangs = false;
  readonly #clock: VirtualClock;
  readonly #tokens = new Map<string, Token>();
  #leader = 0;
  #serial = 0;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  /** Simulates the death of the leader and the election of another node. */
  nextLeader(): void {
    this.#leader = (this.#leader + 1) % this.nodes.length;
    const nowMs = this.#clock.monotonicMs();
    for (const [text, { expiresMs }] of this.#tokens) if (expiresMs <= nowMs) this.#tokens.delete(text);
  }

  revokeAll(): void {
    this.#tokens.clear();
  }

  readonly transport: Transport = async request => {
    if (this.hangs) {
      return await new Promise((_resolve, reject) => {
        const { signal } = request;
        const onAbort = (): void => reject(signal?.reason);
        signal?.addEventListener('abort', onAbort, { once: true });
        this.#clock.schedule(5000, () => {
          signal?.removeEventListener('abort', onAbort);
          reject(Object.assign(new Error('reset'), { code: 'ECONNRESET' }));
        });
      });
    }
    const node = this.nodes.indexOf(request.origin);
    if (node === (this.#leader + 1) % this.nodes.length) {
      throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED', syscall: 'connect' });
    }
    return respond(...this.#serve(request));
  };

  #serve({ method, path, headers }: TransportRequest): [status: number, body?: object] {
    if (this.sealed) return [503, { errors: ['Vault is sealed'] }];
    if (this.limited) return [429, { errors: ['request path "x": rate limit quota exceeded'] }];
    const nowMs = this.#clock.monotonicMs();
    if (path === '/v1/auth/approle/login') {
      const text = `s.token-${++this.#serial}`;
      this.#tokens.set(text, { expiresMs: nowMs + 8000, endsMs: nowMs + 20_000 });
      return [200, { auth: auth(text, `accessor-${this.#serial}`, 8) }];
    }
    const text = headers['X-Vault-Token'] ?? '';
    const token = this.#tokens.get(text);
    if (token === undefined || token.expiresMs <= nowMs) return [403, { errors: ['permission denied'] }];
    const left = Math.floor((Math.min(token.endsMs, nowMs + 8000) - nowMs) / 1000);
    switch (path) {
      case '/v1/auth/token/renew-self':
        token.expiresMs = nowMs + left * 1000;
        return [200, { auth: auth(text, '', left) }];
      case '/v1/auth/token/lookup-self':
        return [200, { data: { ttl: left, accessor: '', policies: [] } }];
      case '/v1/auth/token/revoke-self':
        this.#tokens.delete(text);
        return [204];
      case '/v1/sys/leases/revoke':
        return [204];
      case '/v1/sys/leases/renew':
        return [200, lease(`lease-${++this.#serial}`)];
      case '/v1/database/creds/app':
        return [200, lease(`lease-${++this.#serial}`)];
      case '/v1/secret/data/denied':
        return [403, { errors: ['1 error occurred:\n\t* permission denied\n\n'] }];
    }
    const metadata = { version: 1, created_time: '', deletion_time: '', destroyed: false };
    return method === 'GET' ? [200, { data: { data: { password: 'x' }, metadata } }] : [404, { errors: [] }];
  }
}

function auth(client_token: string, accessor: string, lease_duration: number): object {
  return {
    client_token,
    accessor,
    policies: ['app'],
    lease_duration,
    renewable: true,
    token_type: 'service',
  };
}

function lease(lease_id: string): object {
  return { lease_id, lease_duration: 60, renewable: true, data: { username: 'u', password: 'p' } };
}

function respond(status: number, body?: object): TransportResponse {
  return {
    status,
    header: name => (name === 'content-type' ? 'application/json' : undefined),
    text: async () => (body === undefined ? '' : JSON.stringify(body)),
    stream: () => new ReadableStream<Uint8Array>(),
  };
}
