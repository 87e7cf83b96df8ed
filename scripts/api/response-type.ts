import type { Operation, OperationName } from './operation.ts';
import { type Sample, typeOfSamples } from './samples.ts';

/** Names of fields, and the type of each. */
export type FieldTypes = Readonly<Record<string, string>>;

/** Responses whose content the caller defines. */
const callerDefinedResponses: FieldTypes = {
  'cubbyhole read {+path}': 'Values',
  'kv1 read {+path}': 'Values',
  'sys read external-keys/configs/{config}': 'Values',
  'sys read external-keys/configs/{config}/keys/{key}': 'Values',
  'sys read internal/specs/openapi': 'Values',
  'sys write internal/specs/openapi': 'Values',
  'sys write workflows/execute/{+path}': 'unknown',
  'sys write workflows/trace/{+path}': 'Values',
  'sys write wrapping/unwrap': 'unknown',
};

/** Response fields whose content the caller defines. */
const callerDefinedFields: Readonly<Record<OperationName, FieldTypes>> = {
  'kv2 read data/{+path}': { data: 'Values' },
  'kv2 read subkeys/{+path}': { subkeys: 'Values' },
};

/** Samples that stand for a kind of response, rather than for its data. */
const kinds: FieldTypes = { login: "'login'", wrapped: "'wrapped'", bytes: "'bytes'" };

/**
 * Returns an operation's response type: the recorded shape, completed by what the OpenAPI documents declare.
 *
 * @param written - The fields that a write to the same path accepts. They supply the item type of an empty list.
 */
export function responseType(
  name: OperationName,
  variants: readonly Operation[],
  samples: readonly Sample[],
  written: FieldTypes,
): string {
  const own = callerDefinedResponses[name];
  if (own !== undefined) return own;
  for (const sample of samples)
    if (typeof sample === 'string' && sample in kinds) return kinds[sample] as string;
  // All logins have the same response, and some cannot be recorded without an external provider.
  if (/^auth\/\S+ write (?:\S+\/)?login\b/.test(name)) return "'login'";
  if (/^\S+ (?:list|scan)\b/.test(name)) return listType(samples);

  const declared: Record<string, string> = {};
  for (const { gives = {} } of variants)
    for (const [field, type] of Object.entries(gives)) declared[field] ??= type;
  const seen = samples.filter(hasFields);
  if (seen.length === 0 && samples.some(each => each !== null)) return typeOfSamples(samples);
  const fields = [...new Set([...Object.keys(declared), ...seen.flatMap(each => Object.keys(each))])].sort();
  if (fields.length === 0) return samples.length > 0 || /^\S+ delete\b/.test(name) ? 'null' : 'unknown';
  const lines = fields.map((field): Field => {
    const values = seen.flatMap(each => (field in each ? [each[field] as Sample] : []));
    const declaredType = declared[field] ?? written[field];
    const type = callerDefinedFields[name]?.[field] ?? fieldType(values, declaredType);
    return [field, values.length < seen.length ? '?' : '', type];
  });
  return `{ ${membersOf(lines).join('; ')} }${samples.includes(null) ? ' | null' : ''}`;
}

function hasFields(sample: Sample): sample is Readonly<Record<string, Sample>> {
  return typeof sample === 'object' && sample !== null && !Array.isArray(sample) && !('*' in sample);
}

/** Returns the recorded type. The declared type completes an empty list or `null`. */
function fieldType(samples: readonly Sample[], declaredType: string | undefined): string {
  const type = typeOfSamples(samples);
  if (declaredType === undefined) return type === 'null' ? 'unknown' : type;
  if (type === 'unknown') return declaredType;
  if (type === 'null') return `${declaredType} | null`;
  return declaredType.endsWith('[]') ? type.replace('readonly unknown[]', declaredType) : type;
}

/** A list returns keys, and some lists add `key_info` for each key. */
function listType(samples: readonly Sample[]): string {
  const infos = samples.filter(hasFields).flatMap(({ key_info: info }) => {
    if (typeof info !== 'object' || info === null) return [];
    return '*' in info
      ? (info['*'] as readonly Sample[])
      : Object.values(info as Readonly<Record<string, Sample>>);
  });
  return infos.length === 0 ? 'Keys' : `Keys<${typeOfSamples(infos)}>`;
}

export type Field = readonly [name: string, modifier: '' | '?', type: string];

/** The members of an object type. Fields that differ only in their name share one, which `Op` splits again. */
export function membersOf(fields: readonly Field[]): readonly string[] {
  const groups = new Map<string, string>();
  for (const [name, modifier, type] of fields) {
    const rest = `${modifier}: ${type}`;
    groups.set(rest, `${groups.get(rest) ?? ''} ${name}`.trim());
  }
  return [...groups].map(([rest, names]) => (/^[a-z_]\w*$/i.test(names) ? names : `'${names}'`) + rest);
}
