import { inspect } from 'node:util';

/** All that logs may show of an error. */
export function shown(error: Error): string {
  return [inspect(error, { depth: 9, showHidden: true }), JSON.stringify([error, error.cause])].join('\n');
}
