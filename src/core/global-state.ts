type Registry = <State>(name: string, initial: State) => State;

const key = Symbol.for('@org/vault-lifecycle/state');

/**
 * Returns the state that all copies of the package share under `name`, which is the `initial` of the first
 * caller. The copies may be different releases, so rename the state if its shape changes incompatibly.
 */
export function globalState<State extends object>(name: string, initial: State): State {
  const registry: Registry = Reflect.get(globalThis, key) ?? createRegistry();
  return registry(name, initial);
}

/** The registry is a closure, so that inspecting `globalThis` shows none of the state. */
function createRegistry(): Registry {
  const states = new Map<string, unknown>();
  const registry: Registry = (name, initial) => {
    if (!states.has(name)) states.set(name, initial);
    return states.get(name) as typeof initial;
  };
  // If `globalThis` is frozen, this does nothing, and each copy keeps its own state.
  Reflect.defineProperty(globalThis, key, { value: registry, configurable: true });
  return registry;
}
