import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import type { Operations } from '../../../../scripts/api/operation.ts';

/** A hand-written request type, and the operation that receives it. */
export interface RequestRow {
  /** A type expression. `Main` and `Engines` are the entry points, and `Argument<Method, 1>` is a parameter. */
  readonly type: string;
  /** The name of the operation in `scripts/api/recorded/`. */
  readonly operation: string;
  /** The fields that may differ, by the reason. */
  readonly except?: Readonly<Record<string, readonly string[]>>;
}

/** How each field of a request type differs from the servers' documents. */
export type Differences = Record<string, string>;

const recorded = new URL('../../../../scripts/api/recorded/', import.meta.url);
const documents: readonly Operations[] = readdirSync(recorded)
  .filter(name => /^(openbao|vault)-[\d.]+\.json$/.test(name))
  .map(name => JSON.parse(readFileSync(new URL(name, recorded), 'utf8')).operations);

const preamble = `
import type * as Main from '../../../../src/index.ts';
import type * as Engines from '../../../../src/engines/index.ts';
import type { Duration, Secret } from '../../../../src/index.ts';
import type { Texts, Values } from '../../../../src/api/operation.ts';
type Argument<Method extends (...all: any) => unknown, At extends number> = NonNullable<Parameters<Method>[At]>;
`;

/** Returns the type of an operation's request, with one variant for each server that has it. */
function documentedType(operation: string): string {
  const variants = documents.map(document => document[operation]?.takes).filter(takes => takes !== undefined);
  if (variants.length === 0) throw new Error(`no server documents a request for "${operation}"`);
  const member = ([name, type]: [string, string]): string => `"${name.replace('?', '')}": ${type}`;
  return variants.map(takes => `{ ${Object.entries(takes).map(member).join('; ')} }`).join(' | ');
}

function compile(text: string): { checker: ts.TypeChecker; source: ts.SourceFile } {
  const file = fileURLToPath(new URL('./requests.ts', import.meta.url)).replaceAll('\\', '/');
  const options: ts.CompilerOptions = {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    types: [],
  };
  const host = ts.createCompilerHost(options);
  host.readFile = name => (name === file ? text : ts.sys.readFile(name));
  const program = ts.createProgram([file], options, host);
  const source = program.getSourceFile(file) as ts.SourceFile;
  const [error] = [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)];
  if (error) throw new Error(ts.flattenDiagnosticMessageText(error.messageText, '\n'));
  return { checker: program.getTypeChecker(), source };
}

const variantsOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);

/** Returns the types that each field may have, in any variant of a request. */
function fieldsOf(checker: ts.TypeChecker, request: ts.Type): Map<string, ts.Type[]> {
  const fields = new Map<string, ts.Type[]>();
  const objects = variantsOf(request).filter(type => !(type.flags & ts.TypeFlags.StringLike));
  for (const field of objects.flatMap(type => type.getProperties()))
    fields.set(field.name, [
      ...(fields.get(field.name) ?? []),
      ...variantsOf(checker.getTypeOfSymbol(field)),
    ]);
  return fields;
}

/**
 * Compares each request type with the documents of all recorded servers. A type may be more precise than a
 * document, such as a few names for `string`, but it must accept each value that a document enumerates.
 */
export function compareFields(rows: readonly RequestRow[]): Differences[] {
  const lines = rows.map(
    (row, at) => `declare const a${at}: ${row.type}, b${at}: ${documentedType(row.operation)};`,
  );
  const { checker, source } = compile(preamble + lines.join('\n'));
  const fits = (from: ts.Type, to: readonly ts.Type[]): boolean =>
    to.some(type => checker.isTypeAssignableTo(from, type));
  return source.statements.filter(ts.isVariableStatement).map(({ declarationList }) => {
    const [ours, theirs] = declarationList.declarations.map(node =>
      fieldsOf(checker, checker.getTypeAtLocation(node)),
    );
    const differences: Differences = {};
    for (const name of ours?.keys() ?? [])
      if (!theirs?.has(name)) differences[name] = 'no server documents it';
    for (const [name, documented] of theirs ?? []) {
      const accepted = ours?.get(name) ?? [];
      const overlaps =
        accepted.some(type => fits(type, documented)) || documented.some(type => fits(type, accepted));
      const rejected = documented.filter(type => !overlaps || (type.isLiteral() && !fits(type, accepted)));
      const names = new Set(rejected.map(type => checker.typeToString(type)));
      if (names.size > 0) differences[name] = `rejects ${[...names].join(' | ')}`;
    }
    return differences;
  });
}
