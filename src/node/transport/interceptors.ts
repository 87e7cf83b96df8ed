import type { Channel } from 'node:diagnostics_channel';

/** A function of Node that tracers and mocks replace, and words that only the source of the original has. */
type Hook = readonly [current: () => unknown, words: string];

// Modules are looked up each time: OpenTelemetry patches one when it is asked for.
const plainHooks: readonly Hook[] = [
  [() => process.getBuiltinModule('node:http').request, 'new ClientRequest('],
  [
    () => Reflect.get(process.getBuiltinModule('node:http').Agent.prototype, 'addRequest'),
    'setRequestSocket(',
  ],
  [() => process.getBuiltinModule('node:net').connect, 'new Socket('],
  [() => process.getBuiltinModule('node:net').Socket.prototype.connect, 'lookupAndConnect('],
];
const tlsHooks: readonly Hook[] = [
  [() => process.getBuiltinModule('node:https').request, 'ClientRequest, args'],
  [() => process.getBuiltinModule('node:tls').connect, 'new TLSSocket('],
];

/**
 * Notices tracers, mocks and spies, which expect requests from `node:http`. They replace functions of Node, or listen to
 * its diagnostics channels. A function that is not recognized counts as replaced, which only costs speed.
 */
export class Interceptors {
  readonly #hooks: readonly Hook[];
  readonly #channels: readonly Channel[];
  readonly #onChange: () => void;
  #known: readonly unknown[] = [];
  #replaced = false;

  /** @param onChange - Is called when a function was replaced or restored since the last request. */
  constructor(secure: boolean, onChange: () => void) {
    const { channel } = process.getBuiltinModule('node:diagnostics_channel');
    const events = ['request.created', 'request.start', 'request.error', 'response.finish'];
    this.#channels = events.map(event => channel(`http.client.${event}`));
    this.#hooks = secure ? [...plainHooks, ...tlsHooks] : plainHooks;
    this.#onChange = onChange;
  }

  arePresent(): boolean {
    if (this.#hooks.some(([current], index) => current() !== this.#known[index])) {
      this.#known = this.#hooks.map(([current]) => current());
      this.#replaced = !this.#hooks.every(([current, words]) => isOriginal(current(), words));
      this.#onChange();
    }
    return this.#replaced || this.#channels.some(channel => channel.hasSubscribers);
  }
}

function isOriginal(value: unknown, words: string): boolean {
  // Sentry makes its wrappers show the source of what they wrap.
  if (typeof value !== 'function' || '__sentry_original__' in value) return false;
  return Function.prototype.toString.call(value).includes(words);
}
