/** The endpoint-independent request pipeline. The build keeps what these files import in one chunk. */
export { fetchTransport } from './fetch-transport.ts';
export { Pipeline } from './pipeline.ts';
export { listKeys, listPages } from './response/list-keys.ts';
export { wrapInfo } from './response/wrap-info.ts';
