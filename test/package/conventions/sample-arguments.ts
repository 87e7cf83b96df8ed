import ts from 'typescript';
import {
  checker,
  type Field,
  fieldsOf,
  isClient,
  isFunction,
  isSession,
  type Signature,
  variantsOf,
} from './signatures.ts';

/** Values by `function.field`, by type name, or by `field`, for arguments that cannot be derived from a type alone. */
export type Samples = Readonly<Record<string, unknown>>;

/** One value to set, by the position of its argument and the names that lead to it. */
export interface Change {
  readonly path: readonly string[];
  readonly value: unknown;
  /** A field beside it to leave out. */
  readonly without?: string;
}

/** Builds valid arguments from their types: what is required, a `signal`, and one change. */
export function sampleArguments(signature: Signature, samples: Samples, change?: Change): unknown[] {
  const qualified = (field: Field): unknown => samples[`${signature.name}.${field.name}`];
  const isWanted = (field: Field): boolean =>
    !field.optional || field.name === 'signal' || field.name === 'options' || qualified(field) !== undefined;

  const sample = (field: Field): unknown => {
    const [first = field.type] = variantsOf(field.type);
    const type = checker.getBaseConstraintOfType(first) ?? first;
    if (isClient(field.type)) return samples['VaultClient'];
    if (isSession(field.type)) return samples['Session'];
    const given =
      qualified(field) ?? samples[(field.type.aliasSymbol ?? type.symbol)?.name] ?? samples[field.name];
    if (given !== undefined) return given;
    if (type.isUnion()) return sample({ ...field, type });
    if (type.isLiteral()) return type.value;
    if (type.flags & ts.TypeFlags.StringLike) return field.name.toLowerCase();
    if (type.flags & ts.TypeFlags.Number) return 1;
    if (type.flags & ts.TypeFlags.BooleanLike) return checker.typeToString(type) === 'true';
    if (isFunction(type)) return () => undefined;
    if (checker.isArrayType(type)) return [sample({ ...field, type: type.getNumberIndexType() as ts.Type })];
    return Object.fromEntries(
      fieldsOf(type)
        .filter(isWanted)
        .map(inner => [inner.name, sample(inner)]),
    );
  };

  const changed = (field: Field | undefined, [name, ...rest]: readonly string[]): unknown => {
    if (field === undefined || name === undefined) return change?.value;
    const inner = fieldsOf(field.type).find(candidate => candidate.name === name);
    // Text may stand for the whole object, such as the name of a mount.
    const whole = sample(field);
    const { [change?.without ?? '']: _, ...others } = {
      ...((typeof whole === 'object' ? whole : {}) as Samples),
    };
    return { ...others, [name]: changed(inner, rest) };
  };

  const values = signature.parameters.map((field, index) => {
    if (change?.path[0] === String(index)) return changed(field, change.path.slice(1));
    return isWanted(field) ? sample(field) : undefined;
  });
  const [position, name = ''] = change?.path ?? [];
  return position === String(values.length) ? [...values, { [name]: change?.value }] : values;
}
