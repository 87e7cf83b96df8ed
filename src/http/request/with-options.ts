import { copyOptions } from '../../core/copy-options.ts';
import { checkOptions } from './check-options.ts';

const runOptions = ['signal', 'timeoutMs', 'concurrency', 'onProgress'];

/**
 * Merges a trailing `options` argument into the plan of a procedure that takes its options in the plan.
 * Callers pass them that way because other procedures do. Only options that control how it runs are merged,
 * so that none can make it overwrite or delete more.
 */
export function withOptions<Plan extends object>(plan: Plan, options: object | undefined): Plan {
  checkOptions(options, { rejects: ['planOnly', 'cas'] });
  const given = Object.entries(plainCopy(options ?? {})).filter(
    ([name, value]) => value !== undefined && runOptions.includes(name),
  );
  return given.length === 0 ? plan : { ...plainCopy(plan), ...Object.fromEntries(given) };
}

function plainCopy<Options extends object>(options: Options): Options {
  return copyOptions(
    options as Record<string, unknown>,
    [...runOptions, 'planOnly'],
    ['onProgress'],
  ) as Options;
}
