/**
 * Returns a caller's options as a plain object, which is safe to spread. A spread of the original would drop the
 * getters and methods of a class, such as its `planOnly`.
 *
 * @param values - The options to read, in addition to the object's own properties.
 * @param methods - The callbacks. They stay bound to the caller's object.
 */
export function copyOptions<Options extends object>(
  options: Options,
  values: readonly (keyof Options)[],
  methods: readonly (keyof Options)[] = [],
): Options {
  const copy = { ...options };
  for (const name of [...values, ...methods]) {
    const value = options?.[name];
    if (value !== undefined)
      copy[name] = typeof value === 'function' && methods.includes(name) ? value.bind(options) : value;
  }
  return copy;
}
