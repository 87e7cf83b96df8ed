/** Finds the rules that stop matching when the server begins to lower the names in a request's path. */
import { loweredFolders, type NameFolder } from '../../cluster/lowered-names.ts';
import type { Product } from '../../cluster/version-changes.ts';
import { Grants } from '../../policy/grants.ts';
import { exampleOf } from '../../policy/patterns.ts';
import type { Mount } from './read-mounts.ts';
import { type Policies, templatesIn } from './read-policies.ts';

/** A folder of one mount, with the segments of its full path. */
export interface MountedFolder extends NameFolder {
  readonly segments: readonly string[];
}

/** Returns the folders of these mounts whose names only the new version lowers. */
export function newlyLowered(
  product: Product,
  { from, to }: { readonly from: string; readonly to: string },
  mounts: readonly Mount[],
): readonly MountedFolder[] {
  const before = loweredFolders(product, from);
  const added = loweredFolders(product, to).filter(folder => !before.includes(folder));
  return mounts.flatMap(({ type, path, running_sha256 }) =>
    added
      .filter(folder => folder.type === type.replace(/^ns_/, '') && !running_sha256)
      .map(folder => ({ ...folder, segments: (path + folder.folder).split('/') })),
  );
}

/**
 * Describes each rule with a capital in such a name, unless its policy has the same effect in lower case. Also returns
 * the rules into which a template inserts such a name, by its expression.
 */
export function findCapitals(
  policies: Policies,
  namespace: string,
  folders: readonly MountedFolder[],
): { readonly rules: readonly string[]; readonly templated: ReadonlyMap<string, ReadonlySet<string>> } {
  const [rules, templated] = [new Set<string>(), new Map<string, Set<string>>()];
  const depth = namespace.split('/').length - 1;
  for (const [policy, { blocks, policy: text = '' }] of policies) {
    // A policy that cannot be parsed is one block, with all of its text as the path.
    if (folders.length > 0 && blocks[0]?.path === text && /[A-Z]/.test(text))
      rules.add(`any in policy ${namespace}${policy} (which could not be checked)`);
    let grants: Grants | undefined;
    for (const { path, capabilities } of blocks.filter(block => /[A-Z{]/.test(block.path))) {
      const rule = `${path} in policy ${namespace}${policy}`;
      const segments = (namespace + path).split('/');
      for (const folder of folders) {
        const [start, end] = nameIn(segments, folder);
        const name = segments.slice(start, end).join('/');
        for (const expression of templatesIn(name))
          templated.set(expression, (templated.get(expression) ?? new Set<string>()).add(rule));
        // The name of a template's field keeps its case.
        const lowered = name.replace(/\{\{.*?\}\}|[A-Z]/g, one => (one.length > 1 ? one : one.toLowerCase()));
        if (lowered === name) continue;
        const twin = [...segments.slice(depth, start), lowered, ...segments.slice(end)].join('/');
        grants ??= new Grants(blocks);
        // The lack of a rule does not replace a deny, because another policy of the token may allow the path.
        const kept = grants.at(exampleOf(twin))?.capabilities;
        if (!capabilities.every(one => kept?.has(one))) rules.add(rule);
      }
    }
  }
  return { rules: [...rules], templated };
}

/** Returns the range of a rule's segments that is a name in this folder. It is empty for a rule of another path. */
function nameIn(rule: readonly string[], { segments, type, hasSubpaths }: MountedFolder): [number, number] {
  const start = segments.length;
  if (!segments.every((segment, at) => rule[at] === segment || rule[at] === '+')) return [0, 0];
  // The name of a policy may have slashes.
  if (type === 'system') return [start, rule.length];
  return hasSubpaths || rule.length === start + 1 ? [start, start + 1] : [0, 0];
}
