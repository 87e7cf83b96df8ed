/** Reads HTTP/1.1 requests from a byte stream and writes the responses, as Go's server does. It must not know Vault. */
// `node:http` cannot replace this module, because its parser rejects the methods `LIST` and `SCAN` with 400.
export { ByteQueue } from './byte-queue.ts';
export { type ReadRequest, type ReadStep, type RequestLimits, RequestReader } from './request-reader.ts';
export { type Connection, serveConnection } from './serve-connection.ts';
