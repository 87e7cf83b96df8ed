/** Finds who loses access, because the new version rejects the value of a policy's template, or lowers a name. */
import { type TemplateChange, templateChangeBetween } from '../../cluster/version-changes.ts';
import { VaultError } from '../../core/errors.ts';
import { IdentityReader } from './identity-reader.ts';
import type { CheckedNodes } from './preflight-types.ts';
import type { Mount } from './read-mounts.ts';
import { readPolicies, rejectedTemplates, type Template } from './read-policies.ts';
import { findCapitals, newlyLowered } from './rules-with-capitals.ts';
import type { UpgradeRun } from './upgrade-run.ts';

type Metadata = Readonly<Record<string, string>> | null;

/** An entity, an alias or a group. */
interface Identity {
  readonly id: string;
  readonly name: string;
  readonly metadata?: Metadata;
  readonly custom_metadata?: Metadata;
  readonly canonical_id?: string;
  readonly mount_accessor?: string;
}

/** Describes each affected entity or group, by its ID. It has no values, since an alias name can be a role ID. */
type Affected = Map<string, string>;

const maxNames = 10;
const capitals: readonly string[] = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'];

/** Returns a correction for each change that is known to affect someone. */
export async function checkLockouts(
  run: UpgradeRun,
  { product, oldest }: CheckedNodes,
  mounts: readonly Mount[],
  adminEntityId: string | undefined,
): Promise<readonly string[]> {
  const { to = oldest.version } = run.plan;
  const change = templateChangeBetween(product, oldest.version, to);
  const folders = newlyLowered(product, { from: oldest.version, to }, mounts);
  if (change === undefined && folders.length === 0) return [];
  const reader = new IdentityReader(run);
  const affected: Affected = new Map();
  const rules: string[] = [];
  let insertsNames = false;
  for (const namespace of new Set(['', ...mounts.map(mount => mount.namespace)])) {
    const policies = await readPolicies(reader, namespace);
    if (change) await findAffected(reader, namespace, rejectedTemplates(policies, change), affected);
    const found = findCapitals(policies, namespace, folders);
    for (const rule of found.rules) rules.push(rule);
    for (const [expression, templated] of found.templated) {
      insertsNames = true;
      const capitalized: Affected = new Map();
      await findAffected(reader, namespace, [{ expression, rejected: capitals }], capitalized);
      if (capitalized.size > 0)
        for (const rule of templated)
          rules.push(`${rule} (lower the value of ${abbreviate([...capitalized.values()])})`);
    }
  }

  const effect = change && describeEffect(change, to);
  const lowering = `${to} puts the names of policies, users and roles in lower case before it checks a policy, so a rule with a capital in such a name neither allows nor denies`;
  const [[firstError], gaps] = [reader.gaps.values(), [...reader.gaps.keys()]];
  if (firstError !== undefined) {
    const mayMissRules =
      folders.length > 0 && (insertsNames || gaps.some(gap => gap.includes('sys/policies/')));
    run.unchecked.add(
      `whether identities lose access: ${[effect ?? [], mayMissRules ? lowering : []].flat().join('; and ')}. The check could not read ${abbreviate(gaps)} (${firstError.message})`,
    );
  }
  // Without the administrator, nobody may be left who can rename an entity.
  const admin = affected.get(adminEntityId ?? '');
  affected.delete(adminEntityId ?? '');
  const names = [...(admin ? [`the administrator's own ${admin}`] : []), ...affected.values()];
  return [
    names.length > 0
      ? `rename these identities, or change their metadata or the policy: ${abbreviate(names)}. They lose access, because ${effect}`
      : [],
    rules.length > 0 ? `repeat each of these rules in lower case: ${abbreviate(rules)}. ${lowering}` : [],
  ].flat();
}

async function findAffected(
  reader: IdentityReader,
  namespace: string,
  templates: readonly Template[],
  affected: Affected,
): Promise<void> {
  /** Returns the templates below this prefix, each with the rest of its expression. */
  const below = (prefix: string): (readonly [Template, string])[] =>
    templates
      .filter(({ expression }) => expression.startsWith(prefix))
      .map(template => [template, template.expression.slice(prefix.length)] as const)
      .filter(([, field]) => field !== 'id' && !/^aliases\.[^.]+\.id$/.test(field));
  const inspect = (
    kind: 'entity' | 'group',
    { id, name }: Identity,
    source: Partial<Identity>,
    fields: readonly (readonly [Template, string])[],
  ): void => {
    const [template] =
      fields.find(([{ rejected }, field]) =>
        rejected.some(one => insertedValue(source, field)?.includes(one)),
      ) ?? [];
    if (template === undefined || affected.has(id)) return;
    const place = namespace === '' ? '' : ` in ${namespace}`;
    const cause =
      template.policy === undefined ? '' : ` (${template.expression} in policy ${template.policy})`;
    affected.set(id, `${kind} ${JSON.stringify(name)}${place}${cause}`);
  };

  const ofEntity = below('identity.entity.');
  if (ofEntity.length > 0) {
    const entities = await reader.list<Identity>(namespace, 'identity/entity/id');
    const entityOf = (id: string): Identity => ({ id, name: entities.get(id)?.name ?? id });
    for (const [id, entity] of entities) inspect('entity', entityOf(id), entity, ofEntity);

    if (ofEntity.some(([, field]) => field.startsWith('aliases.'))) {
      const path = 'identity/entity-alias/id';
      for (const alias of (await reader.list<Identity>(namespace, path)).values()) {
        const fields = below(`identity.entity.aliases.${alias.mount_accessor}.`);
        inspect('entity', entityOf(alias.canonical_id ?? ''), alias, fields);
        if (alias.metadata === undefined && fields.some(([, field]) => field.startsWith('metadata.')))
          reader.gaps.set(
            namespace + path,
            new VaultError('UNSUPPORTED_BY_SERVER', 'the list has no metadata'),
          );
      }
    }
    // The list has no metadata, so only a policy that inserts some costs a request for each entity.
    if (ofEntity.some(([, field]) => field.startsWith('metadata.')))
      await reader.readEach<Identity>(namespace, 'identity/entity/id', [...entities.keys()], (entity, id) =>
        inspect('entity', entityOf(id), entity, ofEntity),
      );
  }

  for (const by of ['id', 'name']) {
    const prefix = `identity.groups.${by}s.`;
    const keys = below(prefix).flatMap(([, rest]) => /^([^.]+)\.(?!id$)/.exec(rest)?.[1] ?? []);
    await reader.readEach<Identity>(namespace, `identity/group/${by}`, keys, (group, key) =>
      inspect('group', group, group, below(`${prefix}${key}.`)),
    );
  }
}

function insertedValue(identity: Partial<Identity>, field: string): string | undefined {
  if (field === 'name') return identity.name;
  const [, kind, key = ''] = /^(metadata|custom_metadata)\.(.*)/.exec(field) ?? [];
  const value: unknown = kind && identity[kind as 'metadata' | 'custom_metadata']?.[key];
  return typeof value === 'string' ? value : undefined;
}

function describeEffect({ characters, loses }: TemplateChange, to: string): string {
  const cause = `a template inserts a value with ${characters.map(one => `"${one}"`).join(' or ')}`;
  return loses === 'token'
    ? `${to} rejects every request of a token if one of its policies has a path into which ${cause}`
    : `${to} ignores the rule of a policy, even one that denies, if ${cause} into its path`;
}

export function abbreviate(names: readonly string[]): string {
  const more = names.length - maxNames;
  return [...names.slice(0, maxNames), ...(more > 0 ? [`and ${more} more`] : [])].join(', ');
}
