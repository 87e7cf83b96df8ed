import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { sharedNode } from './shared.ts';

const page = readFileSync(new URL('../../docs/tokens.md', import.meta.url), 'utf8');

it('the code examples in docs/tokens.md print the output that their comments show', async () => {
  const { root } = await sharedNode();
  const printed: string[] = [];
  const log = (value: unknown) => printed.push(String(value));
  for (const [, code] of page.matchAll(/^```ts\n(.*?)^```$/gms))
    await new Function('vault', 'console', `return (async () => {${code}})()`)(root, { log });
  expect(printed).toEqual(page.match(/(?<=^console\.log.*; \/\/ ).*/gm));
});
