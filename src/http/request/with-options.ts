import { checkOptions } from './check-options.ts';

/**
 * For a procedure whose plan holds its options: callers who know the other procedures pass them after the plan. Takes
 * only those that say how it runs, so that nothing there makes it overwrite or delete more.
 */
export function withOptions<Plan extends object>(plan: Plan, options: object | undefined): Plan {
  checkOptions(options, { rejects: ['planOnly', 'cas'] });
  const given = Object.entries(options ?? {}).filter(
    ([name, value]) =>
      value !== undefined && ['signal', 'timeoutMs', 'concurrency', 'onProgress'].includes(name),
  );
  return given.length === 0 ? plan : { ...plan, ...Object.fromEntries(given) };
}
