import type { Userinfo } from './userinfo.ts';

/** The longest host name, user name or password, because one byte holds its length. */
export const maxSocksFieldBytes = 255;

export type SocksStep =
  | { readonly type: 'wait' | 'connected' }
  | { readonly type: 'send'; readonly bytes: Buffer }
  | { readonly type: 'failed'; readonly problem: string };

const version = 5;
const methods = { none: 0, password: 2, unacceptable: 0xff } as const;
const addressTypes = { ipv4: 1, name: 3, ipv6: 4 } as const;
const replies: Readonly<Record<number, string>> = {
  1: 'general failure',
  2: 'not allowed',
  3: 'network unreachable',
  4: 'host unreachable',
  5: 'connection refused',
  6: 'TTL expired',
  7: 'command not supported',
  8: 'address type not supported',
};

const wait: SocksStep = { type: 'wait' };
const malformed: SocksStep = { type: 'failed', problem: 'does not speak SOCKS5; check its scheme and port' };

/**
 * The client's side of a SOCKS5 `CONNECT` (RFC 1928, and RFC 1929 for passwords), without I/O. It reads at most
 * three replies, and waits for at most 262 bytes of each.
 */
export class SocksHandshake {
  readonly greeting: Buffer;
  readonly #node: string;
  readonly #userinfo: Userinfo | undefined;
  #expects: 'method' | 'login' | 'connection' = 'method';
  #received: Buffer = Buffer.alloc(0);

  /** @param node - `host:port`, with the host as `URL` writes it. */
  constructor(node: string, userinfo: Userinfo | undefined) {
    this.#node = node;
    this.#userinfo = userinfo;
    const offered = userinfo ? [methods.none, methods.password] : [methods.none];
    this.greeting = Buffer.from([version, offered.length, ...offered]);
  }

  read(chunk: Uint8Array): SocksStep {
    const reply = Buffer.concat([this.#received, chunk]);
    const step = reply.length < 2 ? wait : this.#parse(reply);
    this.#received = step === wait ? reply : Buffer.alloc(0);
    return step;
  }

  #parse(reply: Buffer): SocksStep {
    const status = reply.readUInt8(1);
    if (reply[0] !== (this.#expects === 'login' ? 1 : version)) return malformed;
    if (this.#expects === 'connection') return this.#parseConnection(reply, status);
    if (reply.length > 2) return malformed;
    if (status === 0) return this.#connect();
    if (this.#expects === 'login') return failed('rejected the user name or password');
    if (status !== methods.password && status !== methods.unacceptable) return malformed;
    if (!this.#userinfo) return failed('requires authentication; write it as socks5://user:password@host');
    if (status === methods.unacceptable) return failed('does not accept a password from this client');
    this.#expects = 'login';
    const { username, password } = this.#userinfo;
    return { type: 'send', bytes: Buffer.from([1, ...withLength(username), ...withLength(password)]) };
  }

  #connect(): SocksStep {
    const colon = this.#node.lastIndexOf(':');
    const [host, port] = [this.#node.slice(0, colon), Number(this.#node.slice(colon + 1))];
    if (host.length > maxSocksFieldBytes) return failed('cannot resolve a host name of more than 255 bytes');
    this.#expects = 'connection';
    return { type: 'send', bytes: Buffer.from([version, 1, 0, ...encodeHost(host), ...uint16(port)]) };
  }

  #parseConnection(reply: Buffer, status: number): SocksStep {
    if (status !== 0)
      return failed(`responded with "${replies[status] ?? status}" to a CONNECT request for ${this.#node}`);
    if (reply.length < 5) return wait;
    const addressBytes = {
      [addressTypes.ipv4]: 4,
      [addressTypes.name]: 1 + reply.readUInt8(4),
      [addressTypes.ipv6]: 16,
    }[reply.readUInt8(3)];
    // In HTTP and TLS the client speaks first, so nothing may follow the address and its port.
    if (addressBytes === undefined || reply.length > 6 + addressBytes) return malformed;
    return reply.length < 6 + addressBytes ? wait : { type: 'connected' };
  }
}

function failed(problem: string): SocksStep {
  return { type: 'failed', problem };
}

/** As in the CLIs, the proxy resolves a name, with both `socks5://` and `socks5h://`. */
function encodeHost(host: string): number[] {
  if (/^\d+(?:\.\d+){3}$/.test(host)) return [addressTypes.ipv4, ...host.split('.').map(Number)];
  if (!host.startsWith('[')) return [addressTypes.name, ...withLength(host)];
  const [head = [], tail = []] = host
    .split('::')
    .map(half => half.match(/\w+/g)?.flatMap(group => uint16(Number.parseInt(group, 16))));
  return [addressTypes.ipv6, ...head, ...new Uint8Array(16 - head.length - tail.length), ...tail];
}

function withLength(text: string): number[] {
  return [Buffer.byteLength(text), ...Buffer.from(text)];
}

function uint16(value: number): number[] {
  return [value >> 8, value & 0xff];
}
