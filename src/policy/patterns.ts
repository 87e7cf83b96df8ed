import { matches, type Wildcards, wildcardsOf } from '../hcl/index.ts';

/** Stands for a name that no policy spells out. */
export const anyName = '…';

/** A path that a pattern matches, and no narrower pattern does. */
export function exampleOf(pattern: string): string {
  const { segments, isPrefix } = wildcardsOf(pattern);
  return segments.map(segment => (segment === '+' ? anyName : segment)).join('/') + (isPrefix ? anyName : '');
}

export function covers(pattern: string, path: string): boolean {
  return matches(wildcardsOf(pattern), path.split('/'));
}

/** A path that both patterns match, if there is one. */
export function overlap(one: Wildcards, other: Wildcards): string | undefined {
  const parts = Array.from({ length: Math.max(one.segments.length, other.segments.length) }, (_, index) => {
    const [a = '', b = ''] = [one, other].map(({ segments }) =>
      segments[index] === '+' ? '' : segments[index],
    );
    return (a.length > b.length ? a : b) || anyName;
  });
  return matches(one, parts) && matches(other, parts) ? parts.join('/') : undefined;
}

/** Whether the path of a block can match anything that `pattern` does. A template can become anything. */
export function mayReach(path: string, pattern: string): boolean {
  return overlap(wildcardsOf(path.replace(/\{\{.*|(?<=\/)$/s, '*')), wildcardsOf(pattern)) !== undefined;
}
