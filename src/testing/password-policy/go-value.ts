/** A value as the server's code holds it after decoding HCL into `interface{}`. */
export type GoValue = string | boolean | GoInt | GoFloat | GoSlice | GoMap;

/** 64 bits. */
export interface GoInt {
  readonly kind: 'int';
  readonly value: bigint;
}

interface GoFloat {
  readonly kind: 'float64';
  readonly value: number;
}

export interface GoSlice {
  readonly kind: 'slice';
  /** `[]map[string]interface {}` if true, otherwise `[]interface {}`. */
  readonly ofMaps: boolean;
  readonly items: readonly GoValue[];
}

export interface GoMap {
  readonly kind: 'map';
  readonly members: ReadonlyMap<string, GoValue>;
}

/** Go's kind: `int`, `string`, `slice`. */
export function goKindOf(value: GoValue): string {
  return typeof value === 'object' ? value.kind : typeof value === 'boolean' ? 'bool' : 'string';
}

/** Go's `%T`: `int`, `[]interface {}`. */
export function goTypeName(value: GoValue): string {
  const kind = goKindOf(value);
  if (kind === 'map') return 'map[string]interface {}';
  if (typeof value !== 'object' || value.kind !== 'slice') return kind;
  return value.ofMaps ? '[]map[string]interface {}' : '[]interface {}';
}

/** Go's `%v`: `[97 98]`, `map[a:b]`. */
export function goText(value: GoValue): string {
  if (typeof value !== 'object') return String(value);
  switch (value.kind) {
    case 'int':
      return String(value.value);
    case 'float64':
      return floatText(value.value);
    case 'slice':
      return `[${value.items.map(goText).join(' ')}]`;
    case 'map': {
      const members = [...value.members].sort(([a], [b]) => (a < b ? -1 : 1));
      return `map[${members.map(([name, member]) => `${name}:${goText(member)}`).join(' ')}]`;
    }
  }
}

/** Like JavaScript, Go uses exponents from 10^21 on, but with two digits. */
function floatText(value: number): string {
  if (value !== 0 && Math.abs(value) < 1e-4) return value.toExponential().replace(/e([+-])(\d)$/, 'e$10$2');
  return String(value).replace(/e([+-])(\d)$/, 'e$10$2');
}
