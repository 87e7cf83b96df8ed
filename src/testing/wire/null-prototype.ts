/** An object for names that users choose, so that `__proto__` is a member like any other. */
export function anyNames<T>(members: Readonly<Record<string, T>> = {}): Record<string, T> {
  return Object.assign(Object.create(null), members);
}
