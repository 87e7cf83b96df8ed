import { fileURLToPath } from 'node:url';
import vm from 'node:vm';
import { buildSync } from 'esbuild';
import ts from 'typescript';

type Shamir = typeof import('../../../src/shamir/index.ts');

/** What an observed module reports while it works. */
export interface Observer {
  /** Every index of every element access, every argument of a built-in that moves bytes, and in which function. */
  index(value: unknown, where: string): void;
  /** Every typed array made, with the function and the variable it is made for. */
  made(array: Uint8Array | Int32Array | Uint16Array, where: string): void;
}

const movers = new Set(['fill', 'set', 'subarray', 'slice', 'copyWithin', 'charCodeAt', 'indexOf']);
const makers = new Set(['Uint8Array', 'Uint16Array', 'Int32Array']);

/** The module as one plain script, the way esbuild writes it for users; `entry` is a path from this folder. */
export function moduleCode(entry = '../../../src/shamir/index.ts'): string {
  const built = buildSync({
    entryPoints: [fileURLToPath(new URL(entry, import.meta.url))],
    bundle: true,
    format: 'cjs',
    target: 'es2022',
    write: false,
  });
  return built.outputFiles[0]!.text;
}

/** Loads the script under a file name of its own, so that its coverage can be separated from everything else. */
export function loadModule(code: string, filename: string, observer?: Observer): Shamir {
  const wrapped = `(function (module, exports, __index, __made) {${code}\n})`;
  const run = vm.runInThisContext(wrapped, { filename }) as (...args: unknown[]) => void;
  const module = { exports: {} };
  const index = (value: unknown, where: string): unknown => {
    observer?.index(value, where);
    return value;
  };
  const made = (value: unknown, where: string): unknown => {
    if (value instanceof Uint8Array || value instanceof Int32Array || value instanceof Uint16Array) {
      observer?.made(value, where);
    }
    return value;
  };
  run(module, module.exports, index, made);
  return module.exports as Shamir;
}

/** Rewrites the script so that it reports to `__index` and `__made`. */
export function instrument(code: string): string {
  const source = ts.createSourceFile('module.js', code, ts.ScriptTarget.ES2022, true, ts.ScriptKind.JS);
  const call = (name: string, ...args: ts.Expression[]): ts.Expression =>
    ts.factory.createCallExpression(ts.factory.createIdentifier(name), undefined, args);
  const text = (value: string): ts.Expression => ts.factory.createStringLiteral(value);
  const { transformed } = ts.transform(source, [
    context => root => {
      const visit = (node: ts.Node): ts.Node => {
        const inner = ts.visitEachChild(node, visit, context);
        if (ts.isElementAccessExpression(inner)) {
          return ts.factory.updateElementAccessExpression(
            inner,
            inner.expression,
            call('__index', inner.argumentExpression, text(placeOf(node))),
          );
        }
        if (isMade(inner)) return call('__made', inner, text(placeOf(node)));
        if (ts.isCallExpression(inner) && ts.isPropertyAccessExpression(inner.expression)) {
          const name = inner.expression.name.text;
          if (!movers.has(name)) return inner;
          const args = inner.arguments.map(argument => call('__index', argument, text(placeOf(node))));
          const moved = ts.factory.updateCallExpression(inner, inner.expression, undefined, args);
          return name === 'slice' ? call('__made', moved, text(placeOf(node))) : moved;
        }
        return inner;
      };
      return ts.visitNode(root, visit) as ts.SourceFile;
    },
  ]);
  return ts.createPrinter().printFile(transformed[0]!);
}

function isMade(node: ts.Node): node is ts.Expression {
  if (ts.isNewExpression(node)) return ts.isIdentifier(node.expression) && makers.has(node.expression.text);
  return (
    ts.isCallExpression(node) &&
    ts.isPropertyAccessExpression(node.expression) &&
    ts.isIdentifier(node.expression.expression) &&
    makers.has(node.expression.expression.text)
  );
}

/** The function around a node and the variable it is for, as `split/entropy`. */
function placeOf(node: ts.Node): string {
  let variable = '';
  for (let at: ts.Node | undefined = node; at !== undefined; at = at.parent) {
    if (variable === '' && ts.isVariableDeclaration(at) && ts.isIdentifier(at.name)) variable = at.name.text;
    if (ts.isFunctionDeclaration(at)) return `${at.name?.text ?? ''}/${variable}`;
  }
  return `/${variable}`;
}
