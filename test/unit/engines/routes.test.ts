import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { methods, type Verb } from '../../../src/api/call-operation.ts';
import { readTable } from '../api/read-table.ts';

const operations = readTable().map(({ name }) => {
  const [engine, verb, path = ''] = name.split(' ');
  return new RegExp(`^${methods[verb as Verb]} /${engine}/${path.replace(/\{\+?\w+\}/g, '[^/]+')}$`);
});

function isOperation(route: string): boolean {
  const plain = route.replace(/ \/\{\+(\w+)\}/, ' /$1');
  return operations.some(operation => operation.test(plain));
}

/** The values of what routes have in `${…}`. */
const variables: Readonly<Record<string, readonly string[]>> = {
  'this.#kind': ['entity', 'group'],
  by: ['id/{id}', 'name/{+name}'],
};

function expand(route: string): readonly string[] {
  const [placeholder, name = ''] = /\$\{(.*?)\}/.exec(route) ?? [];
  if (placeholder === undefined) return [route];
  return (variables[name] ?? ['an/unknown/variable']).flatMap(value =>
    expand(route.replace(placeholder, value)),
  );
}

test('every route that src/engines calls is an API operation that Vault or OpenBao declares', () => {
  const folder = new URL('../../../src/engines/', import.meta.url);
  const routes = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter(file => file.endsWith('.ts'))
    .map(file => readFileSync(new URL(file, folder), 'utf8').replace(/\/\*\*.*?\*\//gs, ''))
    .flatMap(code => code.match(/(?<=['`])[A-Z]{3,6} [/$][^'`]*/g) ?? [])
    .flatMap(expand);
  expect(routes.length).toBeGreaterThan(100);
  expect(routes.filter(route => !isOperation(route))).toEqual([]);
});

test('the test helper isOperation rejects a misspelt path and a wrong method', () => {
  expect(['POST /{+transit}/encrpyt/{name}', 'GET /{+transit}/encrypt/{name}'].filter(isOperation)).toEqual(
    [],
  );
});
