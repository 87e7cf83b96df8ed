import { type Sample, typeOfSamples } from './answers.ts';
import type { Operation, OperationName } from './operation.ts';

/** Names of fields, and the type of each. */
export type FieldTypes = Readonly<Record<string, string>>;

/** Answers whose content is the caller's own. */
const ownAnswers: FieldTypes = {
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

/** The same for a field of an answer. */
const ownFields: Readonly<Record<OperationName, FieldTypes>> = {
  'kv2 read data/{+path}': { data: 'Values' },
  'kv2 read subkeys/{+path}': { subkeys: 'Values' },
};

/** What is not data: samples of these words. */
const kinds: FieldTypes = { login: "'login'", wrapped: "'wrapped'", bytes: "'bytes'" };

/**
 * The type of an operation's answer: what was recorded, completed by what the documents declare.
 *
 * @param written - What the same path takes when it is written: it tells what an empty list holds.
 */
export function answerType(
  name: OperationName,
  variants: readonly Operation[],
  samples: readonly Sample[],
  written: FieldTypes,
): string {
  const own = ownAnswers[name];
  if (own !== undefined) return own;
  for (const sample of samples)
    if (typeof sample === 'string' && sample in kinds) return kinds[sample] as string;
  // Every login answers alike, and not all can be had without a second party.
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
    const said = declared[field] ?? written[field];
    const type = ownFields[name]?.[field] ?? fieldType(values, said);
    return [field, values.length < seen.length ? '?' : '', type];
  });
  return `{ ${membersOf(lines).join('; ')} }${samples.includes(null) ? ' | null' : ''}`;
}

function hasFields(sample: Sample): sample is Readonly<Record<string, Sample>> {
  return typeof sample === 'object' && sample !== null && !Array.isArray(sample) && !('*' in sample);
}

/** The type of what was seen; what is said of it completes an empty list or `null`. */
function fieldType(samples: readonly Sample[], said: string | undefined): string {
  const type = typeOfSamples(samples);
  if (said === undefined) return type === 'null' ? 'unknown' : type;
  if (type === 'unknown') return said;
  if (type === 'null') return `${said} | null`;
  return said.endsWith('[]') ? type.replace('readonly unknown[]', said) : type;
}

/** Lists answer names; some tell more about each. */
function listType(samples: readonly Sample[]): string {
  const infos = samples.filter(hasFields).flatMap(({ key_info: info }) => {
    if (typeof info !== 'object' || info === null) return [];
    return '*' in info
      ? (info['*'] as readonly Sample[])
      : Object.values(info as Readonly<Record<string, Sample>>);
  });
  return infos.length === 0 ? 'Keys' : `Keys<${typeOfSamples(infos)}>`;
}

export type Field = readonly [name: string, mark: '' | '?', type: string];

/** The members of an object type. Fields that differ only in their name share one, which `Op` splits again. */
export function membersOf(fields: readonly Field[]): readonly string[] {
  const groups = new Map<string, string>();
  for (const [name, mark, type] of fields) {
    const rest = `${mark}: ${type}`;
    groups.set(rest, `${groups.get(rest) ?? ''} ${name}`.trim());
  }
  return [...groups].map(([rest, names]) => (/^[a-z_]\w*$/i.test(names) ? names : `'${names}'`) + rest);
}
