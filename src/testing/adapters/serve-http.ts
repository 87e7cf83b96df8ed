import type { Duplex } from 'node:stream';
import { isVaultError } from '../../core/errors.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { Exchanged, Harness } from '../dispatch/harness.ts';
import { type Connection, type ReadRequest, type RequestLimits, serveConnection } from '../http1/index.ts';
import type { WireResponse } from '../wire/message.ts';
import { errorsReply } from '../wire/reply.ts';

/** The other end of a connection, and how to reset it. */
export interface Line {
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The certificate chain that the client presented, leaf first, as DER. Absent without TLS. */
  readonly clientChain?: readonly Uint8Array[] | undefined;
  readonly reset: (error: unknown) => void;
  /** Whether errors of the fake are thrown to the caller. Otherwise they become 501 responses. */
  readonly throws: boolean;
  readonly lingerMs: number;
}

const maxHeadBytes = 1024 * 1024 + 4096;
/** One byte more than the server accepts, so that it can detect and reject an oversized request. */
const maxBodyBytes = 32 * 1024 * 1024 + 1;
/** The server has no limit for snapshots. Here they must fit into memory. */
const maxSnapshotBytes = 1024 * 1024 * 1024;

const limits: RequestLimits = {
  headBytes: maxHeadBytes,
  bodyBytes: target => (target.startsWith('/v1/sys/storage/raft/snapshot') ? maxSnapshotBytes : maxBodyBytes),
};

/** Serves a node at one end of a connection. */
export function serveHttp(harness: Harness, node: FakeNode, socket: Duplex, line: Line): Connection {
  return serveConnection(socket, {
    limits,
    nowMs: () => harness.clock.now(),
    lingerMs: line.lingerMs,
    reset: line.reset,
    brokenBody: text => brokenBodyReply(harness, text),
    exchange: ({ head, body }: ReadRequest, signal) => {
      const { method, target, headers } = head;
      if (target === '*' && method === 'OPTIONS') return optionsOutcome;
      const { remoteAddress, remotePort, clientChain } = line;
      const wire = { method, target, headers, body, remoteAddress, remotePort, clientChain };
      try {
        const outcome = harness.exchange(node, wire, signal);
        return outcome instanceof Promise
          ? outcome.then(closingTooLarge, error => unsupported(error, line))
          : closingTooLarge(outcome);
      } catch (error) {
        return unsupported(error, line);
      }
    },
  });
}

const optionsOutcome: Exchanged = {
  kind: 'response',
  response: { status: 200, headers: [['Content-Length', '0']], body: new Uint8Array() },
};

function unsupported(error: unknown, line: Line): Exchanged {
  if (line.throws || !isVaultError(error)) throw error;
  return { kind: 'response', response: errorsReply(501, error.message) };
}

function closingTooLarge(outcome: Exchanged): Exchanged {
  return outcome.kind === 'response' && outcome.response.status === 413
    ? { kind: 'response', response: closing(outcome.response) }
    : outcome;
}

/** After a body that was too large, the connection closes. */
function closing(response: WireResponse): WireResponse {
  return { ...response, headers: [...response.headers, ['Connection', 'close']] };
}

/** OpenBao reads the body before it sets the usual headers. */
function brokenBodyReply(harness: Harness, text: string): WireResponse {
  const reply = errorsReply(500, text);
  if (!harness.facts.openbao) return reply;
  return { ...reply, headers: reply.headers.filter(([name]) => name === 'Content-Type') };
}
