/**
 * Observes the connection of a series of requests to one address. A transport that supports it sends them over
 * a connection that no other request uses. Any other transport never calls it.
 */
export interface ConnectionWatch {
  /** Called when a response begins, with the connection on which it arrives. */
  responded(connection: ConnectionKind): void;
  /** Called when a connection ends that was kept alive after a response. */
  closed(cause: CloseCause): void;
}

export type ConnectionKind =
  /** The previous response arrived on it too. */
  | 'same'
  /** It is new, and has resumed an earlier TLS session, whose key a restarted process would not have. */
  | 'resumed'
  | 'new';

export type CloseCause =
  /** The server's process has exited. Only the fake can know this. */
  | 'exit'
  /** The peer closed it without notice, and earlier than its idle timeout. */
  | 'unexpected'
  /** The client closed it, or it may have reached the peer's idle timeout. */
  | 'routine';
