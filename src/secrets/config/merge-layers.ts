import { isRecord } from '../../core/json.ts';

/**
 * What one secret contributes to the configuration, or to a part of it. `value` is `undefined` for nothing.
 */
export interface Layer {
  readonly secret: string;
  readonly value: unknown;
}

/** Returns a copy in which later layers win. Objects are merged field by field; anything else is replaced. */
export function mergeLayers(layers: readonly Layer[]): unknown {
  const values = inEffect(layers).map(({ value }) => value);
  if (!values.every(isRecord)) return structuredClone(values[0]);
  const names = new Set(values.flatMap(Object.keys));
  // Unlike an assignment, this treats `__proto__` as an ordinary name.
  return Object.fromEntries([...names].map(name => [name, mergeLayers(layersOf(layers, name))]));
}

/** Returns the layers that one field gets its value from. */
export function layersOf(layers: readonly Layer[], key: PropertyKey): readonly Layer[] {
  return inEffect(inEffect(layers).map(({ secret, value }) => ({ secret, value: ownField(value, key) })));
}

/** Leaves out the layers without a value, and those that a later one replaces. */
function inEffect(layers: readonly Layer[]): readonly Layer[] {
  const given = layers.filter(({ value }) => value !== undefined);
  const lastNonObject = given.findLastIndex(({ value }) => !isRecord(value));
  return given.slice(Math.min(lastNonObject + 1, given.length - 1));
}

function ownField(value: unknown, key: PropertyKey): unknown {
  const has = typeof value === 'object' && value !== null && Object.hasOwn(value, key);
  return has ? Reflect.get(value, key) : undefined;
}
