import { join } from 'node:path';
import { type ProjectReflection, type Reflection, ReflectionKind } from 'typedoc';
import { root, subpaths } from '../../project.ts';

/** Everything that the package exports, each with the specifier to import it from. */
export type ImportPaths = ReadonlyMap<Reflection, string>;

export function importPaths(project: ProjectReflection): ImportPaths {
  const paths = new Map<Reflection, string>();
  for (const { name, children = [] } of project.children ?? []) {
    const files = [`${name}.ts`, `${name}/index.ts`].map(file => join(root, 'src', file));
    const subpath = subpaths.find(({ source }) => files.includes(source));
    if (subpath === undefined) throw new Error(`No subpath has the module ${name}`);
    // A reference is a second export of a name. The module within holds what is not exported.
    for (const child of children)
      if (!child.kindOf([ReflectionKind.Reference, ReflectionKind.Module]))
        paths.set(child, subpath.specifier);
  }
  return paths;
}
