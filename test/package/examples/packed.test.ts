import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const folder = fileURLToPath(new URL('../../../examples/', import.meta.url));

const files = readdirSync(folder)
  .filter(name => name.startsWith('0'))
  .flatMap(name =>
    name.endsWith('.ts') ? [name] : readdirSync(folder + name).map(file => `${name}/${file}`),
  );

test.each(files)('the example %s imports only what is available to users of the package', name => {
  const text = readFileSync(folder + name, 'utf8');
  const imported = [...text.matchAll(/^(?:import|\}) .*?from '(.+)';$/gm)].map(match => match[1] ?? '');
  const there = /^(?:@org\/vault-lifecycle(?:\/.*)?|node:.+|\.\/0.+\.ts|qr|vitest|msw(?:\/node)?)$/;
  const isSibling = (specifier: string): boolean => name.includes('/') && specifier.startsWith('./');
  expect(imported.filter(specifier => !there.test(specifier) && !isSibling(specifier))).toEqual([]);
});
