/** Finds classes and module state that would break when a value passes between two copies of the package. */
import ts from 'typescript';
import { expect, test } from 'vitest';
import { sources } from '../../support/source-imports.ts';

/** The fake's state and classes are reached only through the methods of one fake. */
const checked = [...sources].filter(([file]) => !file.startsWith('testing/'));

/** Module state that is correct without `globalState`, and why. */
const localState: Readonly<Record<string, string>> = {
  'http/response/unsupported-fields.ts: products': 'another copy only repeats the lookup',
  'auth/inherited-identity.ts: checkedRoles': 'another copy only repeats the lookup',
  'api/server-info.ts: cache': "only the client's own method reads it",
  'core/on-abort.ts: listening': 'each copy adds its own listener',
  'engines/database/pg-client.ts: loginOf': 'stays inside one pool',
  'engines/database/pg-client.ts: needsCheck': 'stays inside one pool',
  'hcl/hcl-tree.ts: endOfText': 'stays inside the parser',
  'http/request/build-url.ts: invisible': 'a cache',
  'core/options/table.ts: otherKeys': 'a table stays in its copy',
  'core/options/table.ts: wrongForm': 'a table stays in its copy',
  'core/options/form.ts: lastIndexes': 'a map calls the function of one copy',
  'http/request/route.ts: parsed': 'a cache',
  'http/response/list-keys.ts: supportByClient': 'a cache',
  'core/method-group.ts: groups': 'other copies reach it through the client',
  'node/environment/ca-cache.ts: loaded': 'a cache',
  'node/environment/ca-cache.ts: needing': 'a cache',
  'node/files/partial-file.ts: cachedMachineId': 'a cache',
  'node/platform.ts: channels': 'Node shares channels by name',
  'node/platform.ts: sharedTransport': 'each copy has its own connection pool',
  'secrets/kv/known-versions.ts: known': 'other copies reach it through the client',
};

/** Classes without a brand. Each `instanceof` of them tests a value that the same copy created. */
const localClasses = [
  'DamagedArchiveError',
  'Derived',
  'HclError',
  'InflateError',
  'Kv2',
  'MetaError',
  'ReusableShares',
  'StateError',
  'TransportTimeout',
];

function find<Found extends ts.Node>(matches: (node: ts.Node) => node is Found): Found[] {
  const found: Found[] = [];
  const visit = (node: ts.Node): void => {
    if (matches(node)) found.push(node);
    ts.forEachChild(node, visit);
  };
  for (const [, source] of checked) visit(source);
  return found;
}

const classes = find(ts.isClassDeclaration).map(node => ({
  name: node.name?.text,
  base: node.heritageClauses?.[0]?.types[0]?.expression.getText(),
  brand: /\bvaultBrand: string = '(\w+)'/.exec(node.getText())?.[1],
}));

test('every subclass of a branded class has a vaultBrand of its own', () => {
  const branded = classes.filter(({ brand }) => brand !== undefined).map(({ name }) => name);
  expect(branded).toContain('VaultError');
  expect(branded).toEqual([...new Set(branded)]);
  expect(classes.filter(({ name, base, brand }) => branded.includes(base) && brand !== name)).toEqual([]);
});

test('every class after instanceof has a vaultBrand, or is listed as local', () => {
  const tested = find(ts.isBinaryExpression)
    .filter(({ operatorToken }) => operatorToken.kind === ts.SyntaxKind.InstanceOfKeyword)
    .map(({ right }) => right.getText());
  const unbranded = classes.filter(({ name = '', brand }) => brand === undefined && tested.includes(name));
  expect(unbranded.map(({ name }) => name).sort()).toEqual(localClasses);
});

test('module state uses globalState or Symbol.for, or is listed as local', () => {
  const isState = /^(?:new Weak|new (?:Map|Set)(?:<.*>)?\(\)$|Symbol\()/s;
  const found = checked.flatMap(([file, { statements }]) =>
    statements
      .filter(ts.isVariableStatement)
      .flatMap(({ declarationList: { declarations, flags } }) =>
        declarations
          .filter(({ initializer }) => flags & ts.NodeFlags.Let || isState.test(initializer?.getText() ?? ''))
          .map(({ name }) => `${file}: ${name.getText()}`),
      ),
  );
  expect(found.sort()).toEqual(Object.keys(localState).sort());
});

test("no class uses another instance's private members, unless it created that instance", () => {
  const foreign = find(ts.isPrivateIdentifier)
    .map(({ parent }) => parent)
    .filter(use => !ts.isClassElement(use) && !/^this\s*\.#\w+$/.test(use.getText()));
  expect(foreign.map(use => use.getText())).toEqual(['there.#directPrivilege']);
});
