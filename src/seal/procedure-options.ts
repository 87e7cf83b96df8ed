import { type AnyTable, cannot, type OptionTable, type Rule } from '../core/options/table.ts';
import { propertiesOf } from '../core/properties-of.ts';

/** No key procedure supports a dry run or response wrapping. */
export const keyProcedureOptions: OptionTable<{ readonly signal?: AbortSignal | undefined }> = {
  signal: 'value',
  planOnly: cannot.plan,
  wrapTtl: cannot.wrap,
};

/**
 * Returns the rules for `names` in the argument where they do not belong. Nothing is lost if both arguments have the
 * same value, as when one object serves as both the plan and the options.
 */
export function belongIn(
  proper: 'plan' | 'options',
  values: { readonly plan: object; readonly options: object },
  names: readonly string[],
): AnyTable {
  const [plan, options] = [propertiesOf(values.plan), propertiesOf(values.options)];
  const isSame = (name: string): boolean => plan === options || plan[name] === options[name];
  const misplaced: Rule = { ignored: `pass it with the ${proper}` };
  return Object.fromEntries(names.map(name => [name, isSame(name) ? 'unused' : misplaced]));
}
