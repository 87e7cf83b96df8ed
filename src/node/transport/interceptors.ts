import type { Channel } from 'node:diagnostics_channel';

/**
 * A function of Node that tracers and mocks replace, and a snippet that appears only in the source of the
 * original.
 */
type Hook = readonly [current: unknown, words: string];

/**
 * Returns a function that passes the HTTP module through `require`, once for each replacement of `require`.
 * Datadog's tracer patches a module only when it is required or imported, which `getBuiltinModule` bypasses.
 */
function requireTrigger(secure: boolean): () => void {
  const Module = process.getBuiltinModule('node:module');
  let known: unknown;
  return () => {
    const current = Module.prototype.require;
    if (current === known) return;
    known = current;
    // Any absolute path will do for a built-in module, and a CommonJS bundle has no `import.meta.url`.
    if (!isOriginal([current, 'requireDepth']))
      Module.createRequire('/')(secure ? 'node:https' : 'node:http');
  };
}

/** Returns a function that reads the hooks as they are at that moment. */
function hookReader(secure: boolean): () => readonly Hook[] {
  const net = process.getBuiltinModule('node:net');
  const https = secure && process.getBuiltinModule('node:https');
  const tls = secure && process.getBuiltinModule('node:tls');
  return () => {
    // The module is looked up each time, because OpenTelemetry patches it when it is requested.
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
 * Detects tracers, mocks and spies, which only see requests that go through `node:http`. They replace
 * functions of Node or subscribe to its diagnostics channels. An unrecognized function is assumed to be
 * replaced, which only costs performance.
 */
export class Interceptors {
  readonly #triggerRequireHooks: () => void;
  readonly #readHooks: () => readonly Hook[];
  readonly #channels: readonly Channel[];
  readonly #onChange: () => void;
  #known: readonly unknown[] = [];
  #replaced = false;

  /** @param onChange - Called when a function has been replaced or restored since the last request. */
  constructor(secure: boolean, onChange: () => void) {
    const { channel } = process.getBuiltinModule('node:diagnostics_channel');
    const events = ['request.created', 'request.start', 'request.error', 'response.finish'];
    this.#channels = events.map(event => channel(`http.client.${event}`));
    this.#triggerRequireHooks = requireTrigger(secure);
    this.#readHooks = hookReader(secure);
    this.#onChange = onChange;
  }

  arePresent(): boolean {
    this.#triggerRequireHooks();
    const hooks = this.#readHooks();
    if (hooks.some(([current], index) => current !== this.#known[index])) {
      this.#known = hooks.map(([current]) => current);
      this.#replaced = !hooks.every(isOriginal);
      this.#onChange();
    }
    return this.#replaced || this.#channels.some(channel => channel.hasSubscribers);
  }
}

function isOriginal([value, sourceSnippet]: Hook): boolean {
  // Sentry's wrappers report the source of the function that they wrap, so they are recognized by this
  // property.
  if (typeof value !== 'function' || '__sentry_original__' in value) return false;
  return Function.prototype.toString.call(value).includes(sourceSnippet);
}
