import type { AnyTable, Rule } from '../../core/options/table.ts';
import { propertiesOf } from '../../core/properties-of.ts';

/**
 * Returns the rules for options that belong in `place`. One that is set there too is not lost, as when one object serves
 * as two arguments.
 */
export function belongIn(place: unknown, names: readonly string[], ruleOf: (name: string) => Rule): AnyTable {
  const there = propertiesOf(place);
  return Object.fromEntries(names.map(name => [name, there[name] === undefined ? ruleOf(name) : 'unused']));
}
