/**
 * Lets code read the properties of a value of unknown shape, and makes the compiler require a check of each. An
 * object is returned as it is, and `null` and `undefined` have no properties.
 */
export function propertiesOf(value: unknown): Readonly<Record<PropertyKey, unknown>> {
  return Object(value);
}
