/** Rewrites declaration files so that the compiler finds the differences that a program would notice, and no others. */
import ts from 'typescript';

export interface ReleasedClass {
  /** The released file that declares the class, and its name there. */
  readonly file: string;
  readonly declared: string;
  /** Today's module that exports it, and its name there. */
  readonly today: string;
  readonly name: string;
}

export const importable = (file: string): string => JSON.stringify(file.replace(/\.d\.(c?)ts$/, '.$1js'));

export function comparable(text: string): string {
  return methodsAsProperties(
    text
      // Private members make two declarations of one class incompatible, though no program can see them.
      .replaceAll(/^\s+(?:#private;|private .*;)$|\bprotected /gm, '')
      // Two copies of a conditional type with an open argument never fit. `Routes` and `VaultErrorOf` are compared instead.
      .replaceAll(/\brequest<Route extends .*;/g, 'request(route: string, ...call: any[]): Promise<any>;')
      // The same holds for the result of `api`. `EngineApi` is compared by itself, and each operation in `api-operations.slow.ts`.
      .replace(/(?<=function api<.*): EngineApi<Name>;/, ': unknown;')
      .replaceAll('error is VaultErrorOf<Code>', 'error is VaultError & { readonly code: Code }'),
  );
}

/** The compiler accepts a method whose parameter has become narrower, but no such property. */
function methodsAsProperties(text: string): string {
  const source = ts.createSourceFile('types.d.ts', text, ts.ScriptTarget.Latest, true);
  const isMethod = (node: ts.Node) => ts.isMethodSignature(node) || ts.isMethodDeclaration(node);
  const print = (node: ts.Node): string => {
    if (isMethod(node)) {
      const siblings = (node.parent as ts.InterfaceDeclaration).members as readonly ts.Node[];
      const overloads = siblings
        .filter(isMethod)
        .filter(({ name }) => name.getText() === node.name.getText());
      if (overloads[0] !== node) return '';
      const signatures = overloads.map(({ typeParameters, parameters, type }) => {
        const generic = typeParameters ? `<${typeParameters.map(print).join()}>` : '';
        return `(${generic}(${parameters.map(print).join()}) => ${type ? print(type) : 'any'})`;
      });
      return `${text.slice(node.pos, (node.questionToken ?? node.name).end)}: ${signatures.join(' & ')};`;
    }
    let [printed, at] = ['', node.pos];
    ts.forEachChild(node, child => {
      printed += text.slice(at, child.pos) + print(child);
      at = child.end;
    });
    return printed + text.slice(at, node.end);
  };
  return print(source);
}

/**
 * Programs get their instances from today's package, so a class with new members breaks nobody who passes one on. Each
 * released type therefore refers to today's class, and the released class is compared once, as `Released<Name>`.
 */
export function withTodaysClasses(text: string, classes: readonly ReleasedClass[]): string {
  return classes.reduce(
    (all, { declared, name, today }) =>
      all.replace(
        new RegExp(`^(export )?declare ((?:abstract )?class) ${declared}\\b`, 'm'),
        (_, exported: string | undefined, kind: string) =>
          `import { ${name} as ${declared} } from ${importable(today)}; ${exported ? `export { ${declared} };` : ''}
           export declare ${kind} Released${declared}`,
      ),
    text,
  );
}
