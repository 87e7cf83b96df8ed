import { propertiesOf } from './properties-of.ts';

/** Returns a request without these fields. One that has none of them is returned as it is, with its `toJSON`. */
export function withoutFields<Request extends object>(request: Request, names: readonly string[]): Request {
  if (!names.some(name => Object.hasOwn(propertiesOf(request), name))) return request;
  return Object.fromEntries(Object.entries(request).filter(([name]) => !names.includes(name))) as Request;
}
