import { type DeclarationReflection, ReflectionKind, type SomeType } from 'typedoc';

/**
 * The fields of an object type, through aliases, intersections, `Omit` and `Pick`. It returns nothing for a type
 * that one table would misrepresent, such as a union or a mapped type.
 */
export function fieldsOf(type: SomeType | undefined): DeclarationReflection[] | undefined {
  if (type?.type === 'reflection') return type.declaration.children;
  if (type?.type === 'intersection') {
    const parts = type.types.map(fieldsOf);
    return parts.every(part => part !== undefined) ? merged(parts.flat()) : undefined;
  }
  if (type?.type !== 'reference') return undefined;
  const { name, reflection, typeArguments: [whole, keys] = [] } = type;
  if (name === 'Omit' || name === 'Pick') {
    const named = (keys?.type === 'union' ? keys.types : [keys]).map(
      key => key?.type === 'literal' && key.value,
    );
    if (named.includes(false)) return undefined;
    return fieldsOf(whole)?.filter(field => named.includes(field.name) === (name === 'Pick'));
  }
  if (!reflection?.isDeclaration() || reflection.kindOf(ReflectionKind.Class)) return undefined;
  return reflection.children ?? fieldsOf(reflection.type);
}

/** In `Options & { planOnly: true }`, the later field narrows the earlier one. */
function merged(fields: readonly DeclarationReflection[]): DeclarationReflection[] {
  return [...new Map(fields.map(field => [field.name, field])).values()];
}
