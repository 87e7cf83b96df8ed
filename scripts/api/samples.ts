/**
 * The shape of a response, without its values: strings are `""`, numbers are 0, and the keys of a user-defined map are
 * `*`. Only this is stored. `"login"` stands for a response with `auth`, and `"bytes"` for one that is not JSON.
 */
export type Sample =
  null | string | number | boolean | readonly Sample[] | { readonly [name: string]: Sample };

/** An object beyond these limits is treated as an opaque document. */
const most = { levels: 5, fields: 200 };

/** Removes the values from a response's data. */
export function sampleOf(value: unknown, level = 0): Sample {
  if (Array.isArray(value)) return distinct(value.map(each => sampleOf(each, level)));
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
    if (level > most.levels || entries.length > most.fields) return {};
    return entries.every(([name]) => isField(name))
      ? Object.fromEntries(entries.map(([name, each]) => [name, sampleOf(each, level + 1)]))
      : { '*': distinct(entries.map(([, each]) => sampleOf(each, level + 1))) };
  }
  if (typeof value === 'string') return '';
  if (typeof value === 'number') return 0;
  return typeof value === 'boolean' ? false : null;
}

/** API field names are plain words. Any other key is user-defined, including node names and fingerprints. */
function isField(name: string): boolean {
  return /^[a-z]\w*$/i.test(name) && !/^(?:node\d+|[0-9a-f]{16,})$/i.test(name);
}

/** Adds a sample, unless it does not change the inferred type. */
export function withSample(samples: readonly Sample[], sample: Sample): readonly Sample[] {
  const more = [...samples, sample];
  return typeOfSamples(more) === typeOfSamples(samples) ? samples : more;
}

function distinct(samples: readonly Sample[]): readonly Sample[] {
  return samples.reduce<readonly Sample[]>(withSample, []);
}

export function hasFields(sample: Sample): sample is Readonly<Record<string, Sample>> {
  return typeof sample === 'object' && sample !== null && !Array.isArray(sample) && !('*' in sample);
}

type FieldType = (name: string, samples: readonly Sample[]) => string;

const asRecorded: FieldType = (_, samples) => typeOfSamples(samples);

/** The TypeScript type of all these samples. A field is optional when one of them lacks it. */
export function typeOfSamples(samples: readonly Sample[], fieldType: FieldType = asRecorded): string {
  const types = new Set<string>();
  const objects: Readonly<Record<string, Sample>>[] = [];
  const items: Sample[] = [];
  let lists = false;
  for (const sample of samples) {
    if (Array.isArray(sample)) {
      lists = true;
      items.push(...(sample as readonly Sample[]));
    } else if (typeof sample === 'object' && sample !== null) {
      objects.push(sample as Readonly<Record<string, Sample>>);
    } else types.add(sample === null ? 'null' : typeof sample);
  }
  if (lists) types.add(listOf(items.length === 0 ? 'unknown' : typeOfSamples(items, fieldType)));
  if (objects.length > 0) types.add(objectType(objects, fieldType));
  return types.size === 0 ? 'unknown' : [...types].sort().join(' | ');
}

function listOf(type: string): string {
  return `readonly ${/[|&]/.test(type) && !/^\{.*\}$/.test(type) ? `(${type})` : type}[]`;
}

function objectType(objects: readonly Readonly<Record<string, Sample>>[], fieldType: FieldType): string {
  const maps = objects.flatMap(each => (each['*'] as readonly Sample[] | undefined) ?? []);
  const names = [...new Set(objects.flatMap(each => Object.keys(each)))].sort();
  if (names.length === 0) return 'Values';
  if (names.includes('*')) {
    const others = objects.filter(each => !('*' in each)).flatMap(each => Object.values(each));
    const type = typeOfSamples([...maps, ...others], fieldType);
    return type === 'string' ? 'Texts' : type === 'unknown' ? 'Values' : `Readonly<Record<string, ${type}>>`;
  }
  const fields = names.map(name => {
    const there = objects.filter(each => name in each);
    const type = fieldType(
      name,
      there.map(each => each[name] as Sample),
    );
    return `${name}${there.length < objects.length ? '?' : ''}: ${type}`;
  });
  return `{ ${fields.join('; ')} }`;
}
