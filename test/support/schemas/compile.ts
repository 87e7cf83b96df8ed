import { join } from 'node:path';
import ts from 'typescript';

const root = join(import.meta.dirname, '../../..');

export interface Compiled {
  readonly checker: ts.TypeChecker;
  /** The type that the source exports as `Subject`. */
  readonly subject: ts.Type;
}

/** Compiles `source` as if it were a file in the root of the repository. */
export function compile(source: string): Compiled {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson({ ...config.compilerOptions, types: [] }, root);
  const path = join(root, 'subject.ts');
  const host = ts.createCompilerHost(options);
  host.getCurrentDirectory = () => root;
  host.readFile = name => (join(name) === path ? source : ts.sys.readFile(name));
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  const program = ts.createProgram([path], { ...options, pathsBasePath: root }, host);
  const file = program.getSourceFile(path) as ts.SourceFile;
  const errors = [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)];
  if (errors.length > 0) throw new Error(ts.formatDiagnostics(errors, host));

  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(file) as ts.Symbol;
  const subject = checker.tryGetMemberInModuleExports('Subject', module);
  if (subject === undefined) throw new Error('the source must export a type named Subject');
  return { checker, subject: checker.getDeclaredTypeOfSymbol(subject) };
}
