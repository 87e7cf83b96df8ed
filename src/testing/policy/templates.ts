/** The caller, for the templates of a policy. */
export interface TemplateSubject {
  readonly entity?:
    | {
        readonly id: string;
        readonly name: string;
        readonly metadata: Readonly<Record<string, string>> | null;
        readonly aliases: readonly {
          readonly id: string;
          readonly name: string;
          readonly mount_accessor: string;
          readonly metadata: Readonly<Record<string, string>> | null;
          readonly custom_metadata?: Readonly<Record<string, string>> | null;
        }[];
      }
    | undefined;
  readonly groups?: readonly {
    readonly id: string;
    readonly name: string;
    readonly metadata: Readonly<Record<string, string>> | null;
  }[];
}

/** Splits a string at `{{…}}`; odd items are the templates. `undefined` if braces do not match. */
function split(text: string): string[] | undefined {
  const [head = '', ...pieces] = text.split('{{');
  if (head.includes('}}')) return undefined;
  const parts = [head];
  for (const piece of pieces) {
    const [inside, after, more] = piece.split('}}');
    if (inside === undefined || after === undefined || more !== undefined) return undefined;
    parts.push(inside.trim(), after);
  }
  return parts;
}

/** Whether a path has templates. `undefined` if its braces do not match. */
export function isTemplate(text: string): boolean | undefined {
  if (!text.includes('{{') && !text.includes('}}')) return false;
  const parts = split(text);
  return parts === undefined ? undefined : parts.length > 1;
}

/** Fills in the templates of a path. Returns `undefined` if one has no value. `guard` may reject a value. */
export function fillTemplate(
  text: string,
  subject: TemplateSubject,
  guard: (value: string) => string | undefined,
): string | undefined {
  if (!text.includes('{{')) return text;
  const parts = split(text);
  if (parts === undefined) return undefined;
  let filled = '';
  for (const [index, part] of parts.entries()) {
    const value = index % 2 === 0 ? part : lookUp(part, subject);
    const piece = index % 2 === 0 || value === undefined ? value : guard(value);
    if (piece === undefined) return undefined;
    filled += piece;
  }
  return filled;
}

function lookUp(name: string, { entity, groups = [] }: TemplateSubject): string | undefined {
  if (name.startsWith('identity.entity.')) {
    if (entity === undefined) return undefined;
    const rest = name.slice('identity.entity.'.length);
    if (rest === 'id') return entity.id;
    if (rest === 'name') return entity.name === '' ? undefined : entity.name;
    if (rest.startsWith('metadata.')) return member(entity.metadata, rest.slice('metadata.'.length));
    if (!rest.startsWith('aliases.')) return undefined;
    const [accessor = '', field = '', ...key] = rest.slice('aliases.'.length).split('.');
    const alias = entity.aliases.find(each => each.mount_accessor === accessor);
    if (alias === undefined) return undefined;
    if (field === 'id') return alias.id;
    if (field === 'name') return alias.name;
    if (field === 'metadata') return member(alias.metadata, key.join('.'));
    return field === 'custom_metadata' ? member(alias.custom_metadata, key.join('.')) : undefined;
  }
  const group = /^identity\.groups\.(ids|names)\.(.+)\.(id|name|metadata\..+)$/.exec(name);
  if (group === null) return undefined;
  const [, by, wanted, field = ''] = group;
  const found = groups.find(each => (by === 'ids' ? each.id : each.name) === wanted);
  if (found === undefined) return undefined;
  if (field === 'id') return by === 'names' ? found.id : undefined;
  if (field === 'name') return by === 'ids' ? found.name : undefined;
  return member(found.metadata, field.slice('metadata.'.length));
}

function member(map: Readonly<Record<string, string>> | null | undefined, key: string): string | undefined {
  return map && Object.hasOwn(map, key) ? map[key] : undefined;
}
