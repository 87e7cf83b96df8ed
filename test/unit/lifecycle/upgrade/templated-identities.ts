import { isVaultError, type VaultClient } from '../../../../src/index.ts';

interface Row {
  /** The name of the entity. */
  readonly name: string;
  /** What its policy inserts into a path. `ALIAS` stands for its alias. Default: nothing. */
  readonly template?: string;
  /** Its value, which is also that of all metadata of the entity, its alias and its group. */
  readonly value?: string;
  readonly allowsSlashes?: true;
  readonly isComment?: true;
  /** The products on which the entity loses access. */
  readonly losesOn: readonly string[];
}

const both = ['openbao', 'vault'];

const rows: readonly Row[] = [
  { name: 'shop-api', losesOn: [] },
  { name: 'shop/api', losesOn: ['openbao'] },
  { name: 'ada+ops@example.com', losesOn: ['openbao'] },
  { name: 'unused', value: 'a+b', losesOn: [] },
  { name: 'comment', template: 'entity.metadata.comment', value: 'a+b', isComment: true, losesOn: [] },
  { name: 'ordinary', template: 'entity.metadata.ordinary', value: 'a-b', losesOn: [] },
  { name: 'slash', template: 'entity.metadata.slash', value: 'a/b', losesOn: ['openbao'] },
  { name: 'allowed', template: 'entity.metadata.allowed', value: 'a/b', allowsSlashes: true, losesOn: [] },
  { name: 'plus', template: 'entity.metadata.plus', value: 'a+b', allowsSlashes: true, losesOn: both },
  { name: 'star', template: 'entity.metadata.star', value: 'a*b', losesOn: both },
  { name: 'alias', template: 'ALIAS.name', value: 'a+b', losesOn: both },
  { name: 'login', template: 'ALIAS.metadata.login', value: 'a+b', losesOn: both },
  { name: 'custom', template: 'ALIAS.custom_metadata.custom', value: 'a+b', losesOn: both },
  { name: 'group', template: 'groups.names.group.metadata.group', value: 'a+b', losesOn: both },
  { name: 'member', template: 'groups.ids.GROUP.name', value: 'member+', losesOn: both },
];

export interface TemplatedIdentities {
  /** The entities that lose access in the upgrade of this product. */
  readonly expected: readonly string[];
  /** Returns the entities that this report names, directly or by their group. */
  namedIn(nextSteps: readonly string[]): string[];
  /** Returns the entities that cannot read their secret. */
  denied(): Promise<string[]>;
}

/** Creates entities whose names or metadata a policy inserts into a path, and some that only look like them. */
export async function createTemplatedIdentities(
  root: VaultClient,
  product: string,
): Promise<TemplatedIdentities> {
  await root.sys.mounts.enable('teams', { type: 'kv' });
  await root.sys.auth.enable('services', { type: 'approle' });
  const accessor = (await root.sys.auth.list())['services/']?.accessor;
  const roles = root.auth.approle('services');
  const readers = new Map<string, () => Promise<unknown>>();
  for (const [at, { name, template, value = 'plain', allowsSlashes, isComment }] of rows.entries()) {
    const role = `role-${at}`;
    const metadata = { [name.replace(/\W/g, '')]: value };
    const roleId = name === 'alias' ? value : role;
    await root.write(`auth/services/role/${role}`, { role_id: roleId, token_policies: [role] });
    const { secret_id: secretId } = await roles.createSecretId(role, { metadata: JSON.stringify(metadata) });
    const { entity_id: id, client_token: token } = await roles.login({ roleId, secretId });
    await root.write(`identity/entity/id/${id}`, { name, metadata });
    const { aliases } = (await root.read<{ aliases: { id: string }[] }>(`identity/entity/id/${id}`)).data;
    if (name === 'custom')
      await root.write(`identity/entity-alias/id/${aliases[0]?.id}`, { custom_metadata: metadata });
    const groupName = name === 'member' ? value : name;
    await root.write('identity/group', { name: groupName, metadata, member_entity_ids: [id] });
    const group = (await root.read<{ id: string }>(`identity/group/name/${groupName}`)).data.id;

    const inserted = `{{identity.${template?.replace('ALIAS', `entity.aliases.${accessor}`).replace('GROUP', group)}}}`;
    const rule = (last: string): string => `path "teams/${role}/${last}/key" { capabilities = ["read"] }`;
    await root.sys.policies.write(role, {
      policy: isComment ? `# ${rule(inserted)}\n${rule(value)}` : rule(template ? inserted : value),
      ...(allowsSlashes && product === 'openbao' && { allow_slashes_in_identity_templates: true }),
    });
    await root.write(`teams/${role}/${value}/key`, { a: 1 });
    readers.set(name, () => root.withToken(token).read(`teams/${role}/${value}/key`));
  }
  return {
    expected: rows.filter(({ losesOn }) => losesOn.includes(product)).map(({ name }) => name),
    namedIn: nextSteps =>
      [...readers.keys()].filter(name => nextSteps.join().replace('member+', 'member').includes(`"${name}"`)),
    async denied() {
      const denied: string[] = [];
      for (const [name, read] of readers)
        await read().catch((error: unknown) => {
          if (!isVaultError(error, 'PERMISSION_DENIED') && !isVaultError(error, 'INVALID_REQUEST'))
            throw error;
          denied.push(name);
        });
      return denied;
    },
  };
}
