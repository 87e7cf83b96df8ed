import { inspect } from 'node:util';

/** Everything that a logger could print for an error. */
export function shown(error: Error): string {
  return [inspect(error, { depth: 9, showHidden: true }), JSON.stringify([error, error.cause])].join('\n');
}
