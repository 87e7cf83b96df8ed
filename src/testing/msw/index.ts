/** Mock Service Worker handlers that are backed by a fake. This module must not import msw. */
export { type MswHttp, type MswNode, mswHandlers } from '../adapters/msw.ts';
