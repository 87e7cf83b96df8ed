import type { Channel } from 'node:diagnostics_channel';
import type * as Http from 'node:http';

let http: typeof Http | undefined;
let channels: readonly Channel[] = [];
let known: typeof Http.request | undefined;
let isNodes = true;

/**
 * Whether something in this process has to see what `node:http` sends. MSW, nock and tracing libraries put a function of
 * their own in the place of `http.request`, or listen to its diagnostics channels.
 */
export function isWatched(): boolean {
  if (http === undefined) {
    http = process.getBuiltinModule('node:http');
    const { channel } = process.getBuiltinModule('node:diagnostics_channel');
    channels = ['request.start', 'response.finish'].map(event => channel(`http.client.${event}`));
  }
  const { request } = http;
  if (request !== known) {
    known = request;
    // Whatever else has come in its place has other words.
    isNodes = Function.prototype.toString.call(request).includes('new ClientRequest(');
  }
  return !isNodes || channels.some(channel => channel.hasSubscribers);
}
