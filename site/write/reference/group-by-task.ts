import {
  DeclarationReflection,
  makeRecursiveVisitor,
  type ProjectReflection,
  type Reflection,
  ReflectionGroup,
  ReflectionKind,
  type SomeType,
} from 'typedoc';
import { taskOf, tasks } from '../../tasks.ts';
import type { ImportPaths } from './import-paths.ts';

/** Replaces the module of each subpath with a module for each task. */
export function groupByTask(project: ProjectReflection, imports: ImportPaths): void {
  const entries = withTheirTypes(imports.keys()).sort((a, b) => a.name.localeCompare(b.name, 'en'));
  const fileOf = (entry: Reflection): string =>
    project.getSymbolIdFromReflection(entry)?.packagePath ?? 'an unknown file';
  project.children = project.childrenIncludingDocuments = tasks.map(task => {
    const module = new DeclarationReflection(task.name, ReflectionKind.Module, project);
    const own = entries.filter(entry => taskOf(entry.name, fileOf(entry)) === task);
    for (const entry of own) {
      entry.parent = module;
      module.addChild(entry);
    }
    module.groups = ['Functions', 'Classes', 'Interfaces', 'Variables', 'Types']
      .map(title => {
        const group = new ReflectionGroup(title, module);
        group.children = own.filter(entry => groupOf(entry, imports) === title);
        return group;
      })
      .filter(({ children }) => children.length > 0);
    return module;
  });
  delete project.groups;
}

/** An interface with methods, such as `Transit`, is a class to its users. */
function groupOf(entry: DeclarationReflection, imports: ImportPaths): string {
  const hasOwnPage = entry.kindOf(ReflectionKind.Interface)
    ? entry.getChildrenByKind(ReflectionKind.Method).length > 0
    : imports.has(entry) && !entry.kindOf(ReflectionKind.TypeAlias);
  return hasOwnPage ? ReflectionKind.pluralString(entry.kind) : 'Types';
}

/** The types of a task share its page. Every other entry has a page of its own. */
export function isOnTaskPage(entry: Reflection): boolean {
  const groups = entry.parent?.isDeclaration() ? entry.parent.groups : undefined;
  return (
    groups?.some(({ title, children }) => title === 'Types' && children.some(one => one === entry)) ?? false
  );
}

/** Adds the types that a reader can reach by links. The plugin also finds those of private members. */
function withTheirTypes(exported: Iterable<Reflection>): DeclarationReflection[] {
  const entries = new Set(exported);
  const visitor = makeRecursiveVisitor({
    reference: ({ reflection }) => {
      if (reflection?.parent?.kindOf(ReflectionKind.Module)) entries.add(reflection);
    },
    reflection: ({ declaration }) => visit(declaration),
  });
  function visit(reflection: Reflection): void {
    for (const type of typesOf(reflection)) type?.visit(visitor);
    reflection.traverse(visit);
  }
  for (const entry of entries) visit(entry);
  return [...entries].filter(entry => entry.isDeclaration());
}

function typesOf(one: Reflection): (SomeType | undefined)[] {
  if (one.isDeclaration()) return [one.type, ...(one.extendedTypes ?? []), ...(one.implementedTypes ?? [])];
  if (one.isTypeParameter()) return [one.type, one.default];
  return one.isSignature() || one.isParameter() ? [one.type] : [];
}
