import type { Agent, AgentOptions, ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import type { FakeNode } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';
import { networkError } from './fetch.ts';
import { MemorySocket } from './memory-socket.ts';
import { serveHttp } from './serve-http.ts';

type Connected = (error: Error | null, socket: Duplex) => void;

/** What `http.request` and `https.request` pass to an agent. */
interface Wanted extends ClientRequestArgs {
  readonly servername?: string;
}

/**
 * An `http.Agent` whose connections reach the nodes of one fake, without ports, sockets or TLS. It accepts `http:`
 * and `https:` URLs and every method. Other hosts fail with `ECONNREFUSED`.
 */
export function fakeAgent(harness: Harness, options: AgentOptions): Agent {
  let ports = 49_152;
  const open = new Set<MemorySocket>();
  harness.life.onEnd(why => {
    for (const server of open) server.breakLine(why('agent'));
  });
  const createConnection = (wanted: Wanted, connected?: Connected): Duplex | undefined => {
    const url = urlOf(wanted);
    const node = nodeAt(harness, url);
    ports = ports === 65_535 ? 49_152 : ports + 1;
    const [client, server] = MemorySocket.pair(ports, Number(url.port));
    const disposedError = harness.life.refusal('agent');
    if (disposedError !== undefined || node === undefined || !node.state.alive) {
      connected?.(disposedError ?? networkError('ECONNREFUSED', url), client);
      return undefined;
    }
    open.add(server);
    server.once('close', () => open.delete(server));
    serveHttp(harness, node, server, {
      remoteAddress: '127.0.0.1',
      remotePort: ports,
      throws: true,
      lingerMs: 0,
      reset: error =>
        server.breakLine(error instanceof Error ? error : networkError('ECONNRESET', undefined)),
    });
    // The `request` package, which older versions of node-vault use, rejects a socket that is not `authorized`.
    return url.protocol === 'https:' ? Object.assign(client, { authorized: true }) : client;
  };
  // Loaded here, so that tests that use no agent do not pay for node:http.
  const { Agent } = process.getBuiltinModule('node:http');
  // The agent has no protocol, so that `https.request` accepts it too.
  return Object.assign(new Agent(options), { createConnection, protocol: undefined, defaultPort: undefined });
}

function urlOf({ host, hostname, port, protocol, _defaultAgent }: Wanted): URL {
  const secure =
    protocol === 'https:' || (_defaultAgent as { protocol?: string } | undefined)?.protocol === 'https:';
  const name = host ?? hostname ?? '127.0.0.1';
  const number = port === 80 && secure ? 443 : (port ?? (secure ? 443 : 80));
  const bracketed = name.includes(':') && !name.startsWith('[') ? `[${name}]` : name;
  return new URL(`${secure ? 'https' : 'http'}://${bracketed}:${number}`);
}

/** Finds the node of a URL. The scheme is ignored, and `localhost` counts as 127.0.0.1. */
function nodeAt(harness: Harness, url: URL): FakeNode | undefined {
  const places = [url.host, url.host.replace(/^localhost(?=:|$)/, '127.0.0.1')];
  for (const place of places) {
    const node =
      harness.nodeAt(new URL(`http://${place}`).origin) ?? harness.nodeAt(new URL(`https://${place}`).origin);
    if (node !== undefined) return node;
  }
  return undefined;
}
