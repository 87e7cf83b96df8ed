/** Like `instanceof Error`, but also true under Jest, where the errors of Node's modules come from another realm. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}
