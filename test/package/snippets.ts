import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

/** Compiles the code blocks of documents and doc comments, all in one program with the sources. */

export const root: string = fileURLToPath(new URL('../..', import.meta.url));

export interface Snippet {
  /** The location of the block, for error messages. */
  readonly place: string;
  readonly code: string;
  /** Declarations that the reader already has. */
  readonly given?: string | undefined;
}

const importLine = /^(?:import|declare)\b[\s\S]*?;(?: \/\/.*)?$/gm;

/** A block that begins with a comment such as `// app.mts` is a complete file, which other blocks can import. */
const fileName = /^\/\/ ([\w.-]+\.mts)\n/;

/** Imports and declarations stay on top. The rest is in a function, so that it may declare a given name again. */
function moduleOf({ code, given = '' }: Snippet): string {
  const imports = code.match(importLine) ?? [];
  return [...imports, given, 'export async function snippet() {', code.replaceAll(importLine, ''), '}'].join(
    '\n',
  );
}

/** Returns one line for each error, with the place of its snippet. `earlier` is a program whose files are used again. */
export function errorsOf(snippets: readonly Snippet[], earlier?: ts.Program): string[] {
  const options = compilerOptions();
  const texts = new Map(
    snippets.map((snippet, index) => {
      const name = fileName.exec(snippet.code)?.[1];
      return [join(root, name ?? `snippet-${index}.ts`), name ? snippet.code : moduleOf(snippet)] as const;
    }),
  );
  // Documents show this package, and it is not a dependency.
  const others = join(root, 'other-packages.d.ts');
  const host = ts.createCompilerHost(options);
  const { fileExists, getSourceFile } = host;
  const textOf = (file: string): string | undefined =>
    file === others
      ? `declare module 'node-vault' { export default function vault(options: object): unknown }`
      : texts.get(file);
  host.fileExists = file => textOf(file) !== undefined || fileExists(file);
  host.getSourceFile = (file, version, ...rest) => {
    const text = textOf(file);
    return text === undefined
      ? (earlier?.getSourceFile(file) ?? getSourceFile(file, version, ...rest))
      : ts.createSourceFile(file, text, version);
  };
  const program = ts.createProgram([others, ...texts.keys()], options, host);
  return [...texts.keys()].flatMap((file, index) => {
    const source = program.getSourceFile(file);
    return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)].map(
      ({ messageText }) => `${snippets[index]?.place}: ${ts.flattenDiagnosticMessageText(messageText, '\n')}`,
    );
  });
}

export function compilerOptions(): ts.CompilerOptions {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent({ ...config, files: [], include: [] }, ts.sys, root);
  return { ...options, noUnusedLocals: false, isolatedDeclarations: false, declaration: false };
}
