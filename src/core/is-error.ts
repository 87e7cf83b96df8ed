/**
 * Like `instanceof Error`, but also true under Jest, where the errors of Node's modules come from another
 * realm.
 */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

/** Returns the message of an error. Any other thrown value is not shown, because it could be a secret. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : 'something other than an Error was thrown';
}
