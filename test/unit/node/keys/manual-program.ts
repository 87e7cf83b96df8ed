import { readFileSync } from 'node:fs';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import * as keys from '../../../../src/node/keys/index.ts';

/** The first block of `docs/keys.md` that contains these words. It imports from the sources. */
export function programOf(words: string): string {
  const page = readFileSync(new URL('../../../../docs/keys.md', import.meta.url), 'utf8');
  const code = [...page.matchAll(/^```\w+\n(.*?)^```$/gms)].find(([block]) => block.includes(words))?.[1];
  if (code === undefined) throw new Error(`the page has no block with "${words}"`);
  return code.replaceAll(
    /@org\/vault-lifecycle(\/\w+)/g,
    `${new URL('../../../../src', import.meta.url)}$1/index.ts`,
  );
}

/** Runs that block. `given` has the variables that the block assumes, and replacements for its imports. */
export async function runProgram(words: string, given: object): Promise<void> {
  const scope = { ...lifecycle, ...keys, ...given };
  const body = programOf(words).replaceAll(/^import .*?;$/gms, '');
  await new Function(...Object.keys(scope), `return (async () => {${body}})()`)(...Object.values(scope));
}
