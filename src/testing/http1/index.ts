/** Reads HTTP/1.1 requests from a byte stream and writes the responses, as Go's server does. It must not know Vault. */
export { ByteQueue } from './byte-queue.ts';
export { type ReadRequest, type ReadStep, type RequestLimits, RequestReader } from './request-reader.ts';
export { type Connection, serveConnection } from './serve-connection.ts';
