import {
  Comment,
  type CommentDisplayPart,
  type ParameterReflection,
  type ProjectReflection,
  type Reflection,
  ReflectionKind,
  type SignatureReflection,
} from 'typedoc';
import type { ImportPaths } from './import-paths.ts';

/** Changes TypeDoc's model where the order or the form of the source is not what a reader needs. */
export function tidy(project: ProjectReflection, imports: ImportPaths): void {
  removeInheritedMembers(project);
  summarizeEngines(project);
  removeInternalConstructors(project, imports);
  linkAcrossSubpaths(project, imports);
  for (const reflection of Object.values(project.reflections)) {
    if (reflection.isDeclaration()) reflection.signatures?.sort(mainOverloadFirst);
    if (reflection.isParameter() && reflection.name === '__namedParameters')
      reflection.name = nameOf(reflection);
  }
  // This needs a pass of its own, because it lengthens the descriptions by which overloads are sorted.
  for (const { comment } of project.getReflectionsByKind(entries)) if (comment) moveExamplesUp(comment);
}

const entries = ReflectionKind.SomeSignature | ReflectionKind.SomeExport;

/** A doc comment must end with its tags, but a reader wants the example right after the first paragraph. */
function moveExamplesUp(comment: Comment): void {
  const examples = comment
    .getTags('@example')
    .flatMap(({ content }): CommentDisplayPart[] => [{ kind: 'text', text: '\n\n' }, ...content]);
  comment.removeTags('@example');
  const { summary } = comment;
  const index = summary.findIndex(({ kind, text }) => kind === 'text' && text.includes('\n\n'));
  const text = summary[index]?.text;
  if (text === undefined) summary.push(...examples);
  else {
    const end = text.indexOf('\n\n');
    const [before, after] = [text.slice(0, end), text.slice(end)];
    summary.splice(index, 1, { kind: 'text', text: before }, ...examples, { kind: 'text', text: after });
  }
}

/** The compiler needs a special case, such as a dry run, first. A reader wants the fullest of the others. */
function mainOverloadFirst(a: SignatureReflection, b: SignatureReflection): number {
  const length = ({ comment }: SignatureReflection): number =>
    comment?.summary.map(({ text }) => text).join('').length ?? 0;
  const isDryRun = ({ parameters = [] }: SignatureReflection): boolean =>
    parameters.some(({ type }) => /planOnly\??: true/.test(String(type)));
  return Number(isDryRun(a)) - Number(isDryRun(b)) || length(b) - length(a);
}

/** A destructured parameter has no name. It gets the last word of its type: `report` for a `FolderReport`. */
function nameOf({ type }: ParameterReflection): string {
  const word = type?.type === 'reference' ? /[A-Z][a-z]+$/.exec(type.name)?.[0] : undefined;
  return word?.toLowerCase() ?? 'options';
}

/** A class links to the class that it extends. Every error would repeat the same twelve fields otherwise. */
function removeInheritedMembers(project: ProjectReflection): void {
  const inherited = project
    .getReflectionsByKind(ReflectionKind.SomeMember)
    .filter(member => member.parent?.kindOf(ReflectionKind.Class))
    .filter(member => member.isDeclaration() && member.inheritedFrom?.reflection !== undefined);
  for (const member of inherited) remove(member);
}

/** A constructor that requires a type that no subpath exports is for the package itself. */
function removeInternalConstructors(project: ProjectReflection, imports: ImportPaths): void {
  const isInternal = ({ type, flags, defaultValue }: ParameterReflection): boolean => {
    if (flags.isOptional || defaultValue !== undefined || type?.type !== 'reference') return false;
    return type.reflection?.kindOf(ReflectionKind.SomeExport) === true && !imports.has(type.reflection);
  };
  for (const found of project.getReflectionsByKind(ReflectionKind.Constructor))
    if (found.isDeclaration() && found.signatures?.every(({ parameters }) => parameters?.some(isInternal)))
      remove(found);
}

/** The types below `Engines` are generated in a packed form, which only the compiler can read. */
function summarizeEngines(project: ProjectReflection): void {
  const engines = project.getChildByName(['api', 'Engines']);
  if (!engines?.isDeclaration()) throw new Error('The subpath api does not export Engines');
  const members = [...(engines.children ?? [])];
  const names = members.map(({ name }) => `\`${name}\``).join(', ');
  const text = `The operations of each engine and auth method, whose paths and fields your editor completes: ${names}.`;
  engines.comment = new Comment([{ kind: 'text', text }]);
  for (const member of members) remove(member);
}

/** TypeDoc has already sorted the members into groups, and would still print a removed one from there. */
function remove(member: Reflection): void {
  const { parent, project } = member;
  project.removeReflection(member);
  if (!parent?.isDeclaration() || parent.groups === undefined) return;
  for (const group of parent.groups) group.children = group.children.filter(child => child !== member);
  parent.groups = parent.groups.filter(({ children }) => children.length > 0);
}

/** TypeDoc finds the target of a link in another subpath only if the file imports it. */
function linkAcrossSubpaths(project: ProjectReflection, imports: ImportPaths): void {
  const exported = new Map([...imports.keys()].map(one => [one.name, one]));
  for (const { comment } of Object.values(project.reflections)) {
    if (comment === undefined) continue;
    for (const part of [...comment.summary, ...comment.blockTags.flatMap(({ content }) => content)]) {
      const target = exported.get(part.text.trim());
      if (part.kind === 'inline-tag' && target !== undefined) part.target ??= target;
    }
  }
}
