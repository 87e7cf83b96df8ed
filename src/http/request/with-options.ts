import { checkOptions } from './check-options.ts';

/**
 * Merges a trailing `options` argument into the plan of a procedure that takes its options in the plan.
 * Callers pass them that way because other procedures do. Only options that control how it runs are merged,
 * so that none can make it overwrite or delete more.
 */
export function withOptions<Plan extends object>(plan: Plan, options: object | undefined): Plan {
  checkOptions(options, { rejects: ['planOnly', 'cas'] });
  const given = Object.entries(options ?? {}).filter(
    ([name, value]) =>
      value !== undefined && ['signal', 'timeoutMs', 'concurrency', 'onProgress'].includes(name),
  );
  return given.length === 0 ? plan : { ...plan, ...Object.fromEntries(given) };
}
