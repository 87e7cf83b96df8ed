import { type DeclarationReflection, type MappedType, type Reflection, ReflectionKind } from 'typedoc';
import { type MarkdownPageEvent, MarkdownTheme, type MarkdownThemeContext } from 'typedoc-plugin-markdown';
import { tasks } from '../../tasks.ts';
import { fieldsOf } from './fields.ts';
import { isOnTaskPage } from './group-by-task.ts';
import type { ImportPaths } from './import-paths.ts';

/** Adds the import and the options to TypeDoc's pages. */
export function referenceTheme(imports: ImportPaths): typeof MarkdownTheme {
  function importOf(entry: Reflection): string {
    const specifier = imports.get(entry);
    if (specifier === undefined) return 'Not exported by name.';
    if (isOnTaskPage(entry)) return `Exported by \`${specifier}\`.`;
    const keyword = entry.kindOf(ReflectionKind.Interface) ? 'import type' : 'import';
    return `\`\`\`ts\n${keyword} { ${entry.name} } from '${specifier}';\n\`\`\``;
  }

  return class extends MarkdownTheme {
    override render(page: MarkdownPageEvent): string {
      return shortened(super.render(page));
    }

    override getRenderContext(page: MarkdownPageEvent<Reflection>): MarkdownThemeContext {
      const context = super.getRenderContext(page);
      const { partials, helpers } = context;
      const { member, signatures, someType, constructor: construct } = partials;
      const { getDescriptionForComment } = helpers;
      partials.pageTitle = () =>
        page.model.kindOf(ReflectionKind.Module)
          ? (tasks.find(({ name }) => name === page.model.name)?.title ?? page.model.name)
          : `${page.model.name}\n\n${importOf(page.model)}`;
      partials.member = (model, options) =>
        isOnTaskPage(model) ? `${importOf(model)}\n\n${member(model, options)}` : member(model, options);
      partials.signatures = (model, options) =>
        signatures(model, options) + (model === page.model ? optionsOf(model, context) : '');
      partials.constructor = (model, options) =>
        construct(model, options) + (model.parent === page.model ? optionsOf(model, context) : '');
      partials.someType = (type, options) =>
        type?.type === 'mapped' ? mappedType(type, context) : someType(type, options);
      // The page of a task has the first sentence of each function.
      helpers.getDescriptionForComment = comment =>
        getDescriptionForComment(comment)?.split(/(?<=\.) /)[0] ?? null;
      return context;
    }
  };
}

/** A table for each object that the main overload takes. Of a constructor, it has only the options. */
function optionsOf(owner: DeclarationReflection, { partials }: MarkdownThemeContext): string {
  const tables = owner.signatures?.[0]?.parameters?.map(({ name, type }) => {
    const fields = fieldsOf(type) ?? [];
    // An object with methods, such as a client, comes from another function and is not written as a literal.
    const isLiteral = fields.every(field => field.kindOf(ReflectionKind.Property));
    const isShown = name === 'options' || (isLiteral && owner.kindOf(ReflectionKind.Function));
    if (fields.length === 0 || !isShown) return '';
    const title = name === 'options' ? 'Options' : `Fields of \`${name}\``;
    // The anchors of the rows belong to the entry of the type.
    return `\n\n## ${title} {#${name}}\n\n${partials.propertiesTable(fields).replaceAll(/<a id=".*?"><\/a> /g, '')}`;
  });
  return tables?.join('') ?? '';
}

/** The plugin prints a mapped type as plain code, without links to the types within. */
function mappedType(type: MappedType, { partials: { someType } }: MarkdownThemeContext): string {
  const renamed = type.nameType === undefined ? '' : ` as ${someType(type.nameType)}`;
  const key = `\\[\`${type.parameter}\` in ${someType(type.parameterType)}${renamed}\\]`;
  const optional = type.optionalModifier === undefined ? '' : { '+': '?', '-': '-?' }[type.optionalModifier];
  return `\\{ ${key}${optional}: ${someType(type.templateType)} \\}`;
}

const sections =
  /^## (?:Functions|Classes|Interfaces|Variables|Types|Constructors|Properties|Accessors|Methods)$/;

/** Drops sections that only repeat the signature. Only names stay headings, so only they are search results. */
function shortened(page: string): string {
  return page
    .replaceAll(/^#+ (?:Overrides|Inherited from|Implementation of)\n\n.*\n\n?/gm, '')
    .replaceAll(/^#{3,} Extended by\n\n(?:- .*\n)+\n?/gm, '')
    .replaceAll(/(?<=^#+ Throws\n\n(?:.+\n)+\n)#+ Throws\n\n/gm, '')
    .replaceAll(/^#+ Parameters\n\n\| Parameter \| Type \|\n(?:\|.*\n)+\n/gm, '')
    .replaceAll(/^#+ Type Parameters\n\n(?!.*Description)(?:\|.*\n)+\n/gm, '')
    .replaceAll(/^#+ Returns\n\n.*\n(?:\n(?=#|\*\*)|(?![\s\S]))/gm, '')
    .replaceAll(
      /^(?:#{3,} (?:Constructors?|Accessors|Methods|Properties)|#+ (?:Get|Call) Signature)\n\n/gm,
      '',
    )
    .replaceAll(/^#{2,} (?!.*\{#)(.*)$/gm, (heading, title: string) =>
      sections.test(heading) ? heading : `**${title}**`,
    );
}
