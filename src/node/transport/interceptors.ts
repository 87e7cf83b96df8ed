import type { Channel } from 'node:diagnostics_channel';

/** A function of Node that tracers and mocks replace, and words that only the source of the original has. */
type Hook = readonly [current: unknown, words: string];

/** Returns a function that reads the hooks as they are at that moment. */
function hookReader(secure: boolean): () => readonly Hook[] {
  const net = process.getBuiltinModule('node:net');
  const https = secure && process.getBuiltinModule('node:https');
  const tls = secure && process.getBuiltinModule('node:tls');
  return () => {
    // Looked up each time: OpenTelemetry patches this module when it is asked for.
    const { request, Agent, ClientRequest } = process.getBuiltinModule('node:http');
    const hooks: Hook[] = [
      [request, 'new ClientRequest('],
      [Reflect.get(Agent.prototype, 'addRequest'), 'setRequestSocket('],
      [Reflect.get(ClientRequest.prototype, '_storeHeader'), 'processHeader('],
      [ClientRequest.prototype.onSocket, 'onSocketNT'],
      [ClientRequest.prototype.end, 'write_('],
      [net.connect, 'new Socket('],
      [net.Socket.prototype.connect, 'lookupAndConnect('],
    ];
    if (https && tls) hooks.push([https.request, 'ClientRequest, args'], [tls.connect, 'new TLSSocket(']);
    return hooks;
  };
}

/**
 * Notices tracers, mocks and spies, which expect requests from `node:http`. They replace functions of Node, or listen to
 * its diagnostics channels. A function that is not recognized counts as replaced, which only costs speed.
 */
export class Interceptors {
  readonly #readHooks: () => readonly Hook[];
  readonly #channels: readonly Channel[];
  readonly #onChange: () => void;
  #known: readonly unknown[] = [];
  #replaced = false;

  /** @param onChange - Is called when a function was replaced or restored since the last request. */
  constructor(secure: boolean, onChange: () => void) {
    const { channel } = process.getBuiltinModule('node:diagnostics_channel');
    const events = ['request.created', 'request.start', 'request.error', 'response.finish'];
    this.#channels = events.map(event => channel(`http.client.${event}`));
    this.#readHooks = hookReader(secure);
    this.#onChange = onChange;
  }

  arePresent(): boolean {
    const hooks = this.#readHooks();
    if (hooks.some(([current], index) => current !== this.#known[index])) {
      this.#known = hooks.map(([current]) => current);
      this.#replaced = !hooks.every(isOriginal);
      this.#onChange();
    }
    return this.#replaced || this.#channels.some(channel => channel.hasSubscribers);
  }
}

function isOriginal([value, words]: Hook): boolean {
  // Sentry makes its wrappers show the source of what they wrap.
  if (typeof value !== 'function' || '__sentry_original__' in value) return false;
  return Function.prototype.toString.call(value).includes(words);
}
