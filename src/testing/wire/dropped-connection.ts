/** Thrown where the handler of a real server panics. The client's connection is reset, and the server keeps running. */
export class DroppedConnection extends Error {
  override readonly name = 'DroppedConnection';
}
