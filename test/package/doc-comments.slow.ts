import { relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { exported, program, publicApi, sources } from './public-api.ts';
import { errorsOf, root, type Snippet } from './snippets.ts';

/** Variables that the code of an `@example` may assume. Names that the package exports need no import there either. */
const given = `
  declare const vault: import('@org/vault-lifecycle').VaultClient;
  declare const session: import('@org/vault-lifecycle').Session;
  declare const nodes: import('@org/vault-lifecycle/lifecycle').ClusterNode[];
  declare const shares: readonly string[];
  declare const error: unknown;`;

const comments = sources.flatMap(({ text, fileName }) =>
  [...text.matchAll(/^ *\/\*\*([\s\S]*?)\*\//gm)].map(({ 1: comment = '', index }) => ({
    place: `${relative(root, fileName)}:${text.slice(0, index).split('\n').length}`,
    text: comment.replaceAll(/^ *\* ?/gm, '').trim(),
  })),
);

function examples(): Snippet[] {
  return comments.flatMap(({ place, text }) =>
    text
      .split(/^(?=@)/m)
      .filter(tag => tag.startsWith('@example'))
      .map(tag => {
        const code = /^```ts\n([\s\S]*?)^```$/m.exec(tag)?.[1] ?? tag.replace(/.*/, '');
        return { place, code: withImports(code), given };
      }),
  );
}

function withImports(code: string): string {
  const names = new Set(code.replaceAll(/'.*?'|\/\/.*/g, '').match(/(?<![.\w])[a-z]\w*/gi));
  const imports = [...names].flatMap(name => {
    const declared = new RegExp(`\\b(?:import|const|let|function)\\b[^;=]*\\b${name}\\b`).test(code);
    const from = declared ? undefined : exported.get(name)?.from;
    return from === undefined ? [] : [`import { ${name} } from '${from}';`];
  });
  return [...imports, code].join('\n');
}

describe('doc comments', () => {
  it('exist for each public function, class and method', () => {
    const api = publicApi();
    expect(api.length).toBeGreaterThan(300);
    const missing = api.filter(({ comment }) => comment.trim() === '').map(({ name }) => name);
    expect(missing).toEqual([]);
  });

  it('fit in a hover, with at most 200 words', () => {
    const long = comments.filter(({ text }) => text.split(/\s+/).length > 200);
    expect(long.map(({ place }) => place)).toEqual([]);
  });

  it('have at least 20 examples, and all compile', () => {
    const found = examples();
    expect(found.length).toBeGreaterThanOrEqual(20);
    expect(errorsOf(found, program)).toEqual([]);
  });
});
